// The procedures that change one node at a time, while the cluster serves. They follow
// docs/broker/production.md, docs/broker/operating.md and docs/zookeeper/reference.md.
#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {

Result<> Operator::restart(std::int32_t id) {
  TRY(wait_until_healthy(site_));
  TRY(stop({member(id)}));
  TRY(pause(step_.down_for));
  start(site_, member(id));
  return {};
}

Result<> Operator::rolling_restart() {
  std::vector<std::int32_t> ids = ids_of([](const Member&) { return true; });
  std::ranges::rotate(ids, ids.begin() + step_.node % std::ssize(ids));
  const std::int32_t first = ids.front();
  const NodeList correct = member(first).listed;
  mistype_settings(member(first));

  for (const std::int32_t id : ids) {
    TRY(restart(id));
    if (id == first && has_mistyped_ && !TRY(becomes_healthy())) TRY(correct_typo(first, correct));
  }
  TRY(wait_until_healthy(site_));
  return correct_typo(first, correct);
}

// Dedicated controllers go first.
Result<> Operator::upgrade() {
  for (const bool serves : {false, true}) {
    for (const std::int32_t id :
         ids_of([&](const Member& member) { return member.serves_clients == serves; })) {
      member(id).is_upgraded = true;
      TRY(restart(id));
    }
  }
  return {};
}

Result<> Operator::replace_disk(std::int32_t id) {
  TRY(stop({member(id)}));
  run_.world.wipe(member(id).machine->node());
  note("operator.wipe", "got an empty disk", member(id).machine);
  return rejoin(id);
}

// The new machine gets the old one's name, or else has another address.
Result<> Operator::replace_machine(std::int32_t id) {
  Member& lost = member(id);
  note("operator.machine_lost", "lost its power and its disk", lost.machine);
  lost.machine->lose_power();
  ledger_.allow_failover();
  TRY(pause(10ms));

  if (spec_.cluster.host_names.low) {
    lost.machine = &machines_.add();
    run_.world.set_dns_record(lost.host, lost.machine->address());
  } else {
    run_.world.wipe(lost.machine->node());
  }
  return rejoin(id);
}

/// Starts a node on an empty disk, and gives it the vote of its lost directory.
Result<> Operator::rejoin(std::int32_t id) {
  TRY(pause(step_.down_for));
  member(id).listed = site_.nodes();
  start(site_, member(id));
  // A ZooKeeper server becomes a voter by itself.
  if (!is_broker() || !member(id).is_voter) return {};

  TRY(wait_until_ready(member(id)));
  TRY(repeat(fmt::format("remove voter {}", id),
             [&] { return service_.remove_voter(*env_, site_, id); }));
  return announce(member(id), &Service::add_voter);
}

Result<> Operator::add_node(bool is_voter) {
  TRY(wait_until_healthy(site_));
  Member added{.id = ++last_id_,
               .is_voter = is_voter,
               .serves_clients = !is_voter || !spec_.cluster.dedicated_controllers.low,
               .is_upgraded = site_.members.front().is_upgraded};
  place(site_, added);
  added.listed = settings_for_new_node();
  added.listed[added.id] = {added.quorum_address(), is_voter};

  if (has_static_voters()) {
    for (Member& other : site_.members) other.listed = added.listed;
    for (const std::int32_t id : ids_of([](const Member&) { return true; })) TRY(restart(id));
  }
  start(site_, added);
  site_.members.push_back(added);
  TRY(wait_until_ready(added));

  if (is_voter && !has_static_voters()) TRY(announce(added, &Service::add_voter));
  update_settings();
  return {};
}

Result<> Operator::remove_node(std::int32_t id) {
  const Member leaving = member(id);
  if (has_static_voters()) {
    const auto stays = [id](const Member& member) { return member.id != id; };
    for (const std::int32_t other : ids_of(stays)) {
      member(other).listed.erase(id);
      TRY(restart(other));
    }
    TRY(wait_until_healthy(site_));
  } else {
    TRY(repeat(fmt::format("remove voter {}", id),
               [&] { return service_.remove_voter(*env_, site_, id); }));
  }
  TRY(repeat(fmt::format("drain node {}", id), [&] { return service_.drain(*env_, site_, id); }));

  std::erase_if(site_.members, [id](const Member& member) { return member.id == id; });
  TRY(stop({leaving}));
  retired_.push_back(leaving);
  note("operator.retired", fmt::format("was retired as node {}", id), leaving.machine);
  update_settings();
  return repeat(fmt::format("unregister node {}", id),
                [&] { return service_.unregister(*env_, site_, id); });
}

Result<> Operator::replace_voter(std::int32_t id) {
  TRY(add_node(true));
  TRY(wait_until_healthy(site_));
  return remove_node(id);
}

// The directory is copied to a machine with another address. The old machine keeps its copy.
Result<> Operator::move_voter(std::int32_t id) {
  Member& moved = member(id);
  TRY(stop({moved}));
  retired_.push_back(moved);
  const sim::DiskImage directory = run_.world.back_up(moved.machine->node());
  TRY(pause(step_.down_for));

  place(site_, moved);
  run_.world.restore(moved.machine->node(), directory);
  note("operator.moved", fmt::format("got the directory of node {}", id), moved.machine);
  moved.listed = site_.nodes();
  start(site_, moved);
  update_settings();
  if (!has_static_voters()) return announce(moved, &Service::move_voter);

  // `health` cannot succeed before all servers know the new address.
  for (const std::int32_t other : ids_of([id](const Member& member) { return member.id != id; })) {
    TRY(stop({member(other)}));
    start(site_, member(other));
    TRY(wait_until_ready(member(other)));
  }
  return {};
}

/// Runs a command that tells the quorum a voter's address. An operator who has mistyped the address
/// notices it only if the command or `health` says so.
Result<> Operator::announce(const Member& voter,
                            Result<> (Service::*command)(Env&, const Site&, std::int32_t,
                                                         const Endpoint&)) {
  if (makes(Mistake::mistyped_address) && !std::exchange(has_mistyped_, true)) {
    const Endpoint typo = mistyped(voter.quorum_address(), voter.id);
    note("operator.typo",
         fmt::format("gave {} as the address of voter {}, which is at {}", to_string(typo),
                     voter.id, to_string(voter.quorum_address())));
    if ((service_.*command)(*env_, site_, voter.id, typo)) {
      if (TRY(becomes_healthy())) return {};
      command = &Service::move_voter;
    }
  }
  return repeat(fmt::format("make node {} a voter at {}", voter.id, voter.host), [&] {
    return (service_.*command)(*env_, site_, voter.id, voter.quorum_address());
  });
}

/// Rewrites all settings files. A node reads its file at its next start.
void Operator::update_settings() {
  if (makes(Mistake::stale_settings) && !has_static_voters()) return;
  for (Member& member : site_.members) member.listed = site_.nodes();
}

}  // namespace faultline::harness::operations
