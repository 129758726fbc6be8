// What goes wrong during a step: typos, processes that should not run ("intruders"), and DNS.
//
// A step has at most one mistake. An intruder runs beside the step's procedure, and is killed after
// a fixed time, as an operator would find it.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/sort.h"
#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {
namespace {

constexpr Duration intruder_time = 12s;
constexpr Duration dns_outage_time = 20s;
// The C library waits this long for a name server before it asks the next one.
constexpr Duration name_server_timeout = 5s;

}  // namespace

void Operator::begin_mistake() {
  has_mistyped_ = false;
  switch (step_.mistake) {
    case Mistake::retired_node_starts:
    case Mistake::retired_node_formatted: return start_retired();
    case Mistake::copied_directory: return start_copy();
    case Mistake::neighbouring_cluster: return start_neighbour();
    case Mistake::slow_dns: return disturb_dns({.latency = name_server_timeout}, std::nullopt);
    case Mistake::silent_dns:
      return disturb_dns({.latency = 2 * name_server_timeout, .is_silent = true}, dns_outage_time);
    case Mistake::stale_dns: return disturb_dns({.is_stale = true}, dns_outage_time);
    default: return;
  }
}

Result<> Operator::end_mistake() {
  TRY(pause(std::max(mistake_ends_ - run_.world.now(), Duration{}) + 10ms));
  if (makes(Mistake::slow_dns)) {
    TRY(wait_until_healthy(site_));
    machines_.set_dns({});
  }
  return {};
}

/// An intruder with the id of a retired broker looks like a new broker, and may have registered,
/// also in a backup. So may a controller with a wrong role. Once it has been stopped, the operator
/// does what `health` says about it.
void Operator::forget_intruders(const Site& site) {
  if (!has_had_intruders_ || run_.world.now() < mistake_ends_) return;
  for (std::int32_t id = 1; id <= last_id_; ++id) {
    const auto node = std::ranges::find(site.members, id, &Member::id);
    const bool is_broker_now = node != site.members.end() && node->serves_clients;
    if (!is_broker_now && service_.drain(*env_, site, id))
      static_cast<void>(service_.unregister(*env_, site, id));
  }
}

/// Returns a wrong address for node `id`: a wrong port, an unknown host, or a node of production.
Endpoint Operator::mistyped(const Endpoint& address, std::int32_t id) const {
  if (step_.variant % 3 == 0) return {address.host, quorum_port + 1};
  if (step_.variant % 3 == 1) return {address.host + "0.invalid", quorum_port};

  // The node with the same id is the most dangerous one, because it accepts the connection.
  const Member* wrong = nullptr;
  for (const Member& member : site_.members) {
    const bool is_better = wrong == nullptr || member.id == id;
    if (member.quorum_address() != address && is_better) wrong = &member;
  }
  return wrong->quorum_address();
}

/// Mistypes the address of another voter in the member's settings, if this is the step's mistake.
void Operator::mistype_settings(Member& member) {
  if (!makes(Mistake::mistyped_address) || std::exchange(has_mistyped_, true)) return;
  auto& [id, listed] = *std::ranges::find_if(member.listed, [&](const auto& node) {
    return node.first != member.id && node.second.is_voter;
  });
  listed.address = mistyped(listed.address, id);
  note("operator.typo",
       fmt::format("got {} as the address of node {} in its settings", to_string(listed.address),
                   id),
       member.machine);
}

/// Returns whether the node keeps its old list of nodes. Where the files decide who votes, no
/// change could happen without them, so there the operator forgets only the oldest node.
bool Operator::forgets_file_of(std::int32_t id) const {
  return makes(Mistake::stale_settings) && (!has_static_voters() || id == site_.members.front().id);
}

/// If stale files exist and `is_done` stays false, the operator corrects them. A node that cannot
/// join comes first, and the others only if that was not enough.
Result<> Operator::correct_stale_files(const std::function<bool()>& is_done) {
  const NodeList correct = planned_nodes_.value_or(site_.nodes());
  std::vector<std::int32_t> stale = ids_of(
      [&](const Member& node) { return correct.contains(node.id) && node.listed != correct; });
  sort_range(stale, {},
             [&](std::int32_t id) { return std::pair(member(id).machine->is_ready(), id); });

  for (const std::int32_t id : stale) {
    if (TRY(happens_soon(is_done))) break;
    note("operator.file_corrected", "got the present list of nodes", member(id).machine);
    member(id).listed = correct;
    TRY(stop({member(id)}));
    start(site_, member(id));
  }
  return {};
}

/// Returns false if `is_done` stays false for so long that the operator looks for a mistake.
Result<bool> Operator::happens_soon(const std::function<bool()>& is_done) {
  const Time give_up = after(std::max(run_.world.now(), mistake_ends_), intruder_time);
  while (!is_done()) {
    TRY(pause(200ms));
    if (run_.world.now() >= give_up) return false;
  }
  return true;
}

Result<bool> Operator::becomes_healthy() {
  return happens_soon([this] { return service_.check_health(*env_, site_).has_value(); });
}

Result<> Operator::correct_typo(std::int32_t id, const NodeList& correct) {
  if (!std::exchange(has_mistyped_, false)) return {};
  member(id).listed = correct;
  TRY(stop({member(id)}));
  start(site_, member(id));
  return {};
}

void Operator::start_intruder(const Site& site, const Member& member, Preparation preparation) {
  start(site, member, preparation);
  has_had_intruders_ = true;
  mistake_ends_ = after(run_.world.now(), intruder_time);
  run_.world.schedule(mistake_ends_, [this, machine = member.machine] {
    // A restore may have returned the machine to production.
    if (std::ranges::count(site_.members, machine, &Member::machine) == 0) machine->kill();
  });
}

// The script that once set up the retired machines runs again, or their services start at boot.
void Operator::start_retired() {
  for (Member retired : retired_) {
    if (makes(Mistake::retired_node_starts)) {
      note("operator.retired_starts", fmt::format("started again as node {}", retired.id),
           retired.machine);
      start_intruder(site_, retired, Preparation::none);
      continue;
    }

    const auto founder = site_.founders.find(retired.id);
    if (founder == site_.founders.end() || founder->second.address != retired.quorum_address())
      continue;
    note("operator.retired_starts", fmt::format("was set up again as node {}", retired.id),
         retired.machine);
    run_.world.wipe(retired.machine->node());
    retired.listed = site_.founders;
    start_intruder(site_, retired, Preparation::found);
  }
}

// A running node's directory and settings are copied, and only the listeners are changed.
void Operator::start_copy() {
  Member copy = site_.members[static_cast<std::size_t>(step_.variant) % site_.members.size()];
  const sim::DiskImage directory = run_.world.back_up(copy.machine->node());
  place(site_, copy);
  run_.world.restore(copy.machine->node(), directory);
  note("operator.copy", fmt::format("started on a copy of the directory of node {}", copy.id),
       copy.machine);
  start_intruder(site_, copy, Preparation::none);
}

// Another cluster is founded with the same node ids, and possibly with the same cluster id and key.
// Its settings have the address of one of production's nodes in place of their own node's.
void Operator::start_neighbour() {
  const bool is_from_same_template = step_.variant % 2 == 0;
  Site neighbour = plan_site("neighbour", is_from_same_template ? site_.credentials : "neighbour");
  const std::vector<std::int32_t> voters = ids_of(&Member::is_voter);
  const Member& named = member(voters[static_cast<std::size_t>(step_.variant) % voters.size()]);
  note("operator.neighbour",
       fmt::format("founded another cluster, whose settings name node {} of production", named.id));

  for (Member& founder : neighbour.members) {
    // With production's id and key, an empty node without a vote is simply a new production node.
    // Several of them would be several mistakes, and `copied_directory` covers one.
    if (is_from_same_template && !founder.is_voter) continue;
    if (founder.id != named.id) founder.listed[named.id] = {named.quorum_address()};
    start_intruder(neighbour, founder, Preparation::found);
  }
}

/// Without `lasts`, DNS stays as it is until the step has ended.
void Operator::disturb_dns(const sim::DnsOptions& options, std::optional<Duration> lasts) {
  machines_.set_dns(options);
  if (!lasts) return;
  mistake_ends_ = after(run_.world.now(), *lasts);
  run_.world.schedule(mistake_ends_, [this] { machines_.set_dns({}); });
}

}  // namespace faultline::harness::operations
