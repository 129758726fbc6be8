#include "harness/systems/operations/operator.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/faults/words.h"

namespace faultline::harness::operations {
namespace {

constexpr std::int64_t brokers_min = 3;  // The topic has this many replicas.
constexpr std::size_t voters_min = 3;
constexpr Duration retry_pause = 200ms;
constexpr Duration idle_time = 5s;

bool is_any(const Member&) { return true; }
bool votes(const Member& member) { return member.is_voter; }

}  // namespace

Operator::Operator(Run& run, Service& service, Ledger& ledger, ErasureMonitor& erasures)
    : run_(run),
      spec_(operations_spec_of(run.scenario)),
      service_(service),
      ledger_(ledger),
      erasures_(erasures),
      machines_(run, erasures) {
  site_ = plan_site("production", "production");
  last_id_ = site_.members.back().id;
}

std::int64_t Operator::first_machines(const Cluster& cluster) {
  return cluster.voters.high + cluster.observers.high +
         (cluster.dedicated_controllers.high ? brokers_min : 0);
}

Site Operator::plan_site(std::string name, std::string credentials) {
  const Cluster& cluster = spec_.cluster;
  Site site{std::move(name), std::move(credentials)};
  for (std::int32_t id = 1; id <= first_machines(cluster); ++id) {
    const bool is_voter = id <= cluster.voters.low;
    Member member{.id = id,
                  .is_voter = is_voter,
                  .serves_clients = !is_voter || !cluster.dedicated_controllers.low};
    place(site, member);
    site.members.push_back(std::move(member));
  }
  site.founders = site.nodes();
  for (Member& member : site.members) member.listed = site.founders;
  return site;
}

/// Gives the member a new machine and a new address.
void Operator::place(const Site& site, Member& member) {
  member.machine = &machines_.add();
  member.host = spec_.cluster.host_names.low ? publish_name(site, *member.machine)
                                             : member.machine->address();
}

/// Returns a new name for the machine.
std::string Operator::publish_name(const Site& site, const Machine& machine) {
  std::string name = fmt::format("host-{}.{}", ++hosts_named_, site.name);
  run_.world.set_dns_record(name, machine.address());
  return name;
}

std::vector<Endpoint> Operator::client_addresses() const {
  return are_clients_stopped_ ? std::vector<Endpoint>() : site_.client_addresses();
}

Result<> Operator::run(Env& env) {
  env_ = &env;
  activity_ = "found the cluster";
  if (spec_.cluster.containers) return run_containers();
  for (const Member& founder : site_.members) start(site_, founder, Preparation::found);
  for (const Member& founder : site_.members) TRY(wait_until_ready(founder));
  TRY(repeat("create the topic", [&] { return service_.prepare(env, site_); }));
  TRY(wait_until_healthy(site_));
  are_clients_stopped_ = false;
  expect_service();
  TRY(pause(1s));

  for (const Step& step : spec_.steps) TRY(take(step));

  activity_ = "read everything";
  step_ = {};
  TRY(pause(1s));
  for (const Member& node : site_.members) service_.check_files(node);
  if (run_.is_beyond_fault_model()) return {};
  if (!has_edited_files_) TRY(service_.check_freed(env, site_));
  return check_writes(site_, ledger_.mark());
}

Result<> Operator::take(const Step& step) {
  step_ = step;
  activity_ = to_string(step);
  note("operator.step", "began to " + activity_);

  // These two procedures count a mistake only if they find one to make.
  const bool is_generated =
      step.procedure == Procedure::change_setting || step.procedure == Procedure::edit_files;
  if (step.mistake != Mistake::none && !is_generated) ++mistakes_made_[step.mistake];
  // The leader forgets a retired node after some seconds, and treats it differently afterwards.
  if (makes(Mistake::retired_node_starts) || makes(Mistake::retired_node_formatted))
    TRY(pause(step.variant * 2s));
  begin_mistake();
  expect_service();
  TRY(follow(step.procedure));
  TRY(end_mistake());
  step_ = {};
  if (run_.is_beyond_fault_model()) {
    TRY(becomes_healthy());
  } else {
    TRY(wait_until_healthy(site_));
  }
  expect_service();
  ++steps_taken_;
  return {};
}

Result<> Operator::follow(Procedure procedure) {
  const std::size_t voters = ids_of(votes).size();
  const auto may_leave = [&](const Member& member) {
    const bool is_spare = std::ssize(site_.client_addresses()) > brokers_min;
    return (!member.is_voter || voters > voters_min) && (!member.serves_clients || is_spare);
  };

  switch (procedure) {
    case Procedure::wait: return pause(idle_time);
    case Procedure::rolling_restart: return rolling_restart();
    case Procedure::upgrade: return upgrade();
    case Procedure::replace_disk: return for_chosen(is_any, &Operator::replace_disk);
    case Procedure::replace_machine: return for_chosen(is_any, &Operator::replace_machine);
    case Procedure::add_voter: return voters < voters_max ? add_node(true) : Result<>();
    case Procedure::remove_voter:
      return for_chosen([&](const Member& member) { return member.is_voter && may_leave(member); },
                        &Operator::remove_node);
    case Procedure::replace_voter: return for_chosen(votes, &Operator::replace_voter);
    case Procedure::move_voter: return for_chosen(votes, &Operator::move_voter);
    case Procedure::add_broker: return add_node(false);
    case Procedure::remove_broker:
      return for_chosen(
          [&](const Member& member) { return member.serves_clients && may_leave(member); },
          &Operator::remove_node);
    case Procedure::move_cluster: return move_cluster();
    case Procedure::rename_hosts: return rename_hosts();
    case Procedure::back_up: return back_up();
    case Procedure::restore: return restore();
    case Procedure::rehearse_restore: return rehearse_restore();
    case Procedure::change_setting: return change_setting();
    case Procedure::run_command: return run_command();
    case Procedure::edit_files: return edit_files();
    case Procedure::change_topics: return change_topics();
    case Procedure::restart_container:
    case Procedure::empty_container:
    case Procedure::recreate_container:
    case Procedure::replace_container:
    case Procedure::cut_off_container: return disturb_container();
    case Procedure::restart_zookeeper:
    case Procedure::empty_zookeeper: return disturb_zookeeper();
    case Procedure::replace_containers_in_turn: return replace_containers_in_turn();
    case Procedure::copy_container: return copy_container();
    case Procedure::restore_former_volumes: return restore_former_volumes();
  }
  return {};
}

/// Applies the procedure to the step's node, or to each node in turn.
Result<> Operator::for_chosen(const Filter& qualifies,
                              Result<> (Operator::*procedure)(std::int32_t)) {
  std::vector<std::int32_t> ids = ids_of(qualifies);
  if (ids.empty()) return {};
  std::ranges::rotate(ids, ids.begin() + step_.node % std::ssize(ids));
  if (!step_.each_node) ids.resize(1);

  for (const std::int32_t id : ids) {
    TRY(wait_until_healthy(site_));
    TRY((this->*procedure)(id));
  }
  return {};
}

Member& Operator::member(std::int32_t id) {
  const auto found = std::ranges::find(site_.members, id, &Member::id);
  ENSURE(found != site_.members.end());
  return *found;
}

std::vector<std::int32_t> Operator::ids_of(const Filter& qualifies) const {
  std::vector<std::int32_t> ids;
  for (const Member& member : site_.members) {
    if (qualifies(member)) ids.push_back(member.id);
  }
  return ids;
}

/// Returns all nodes, beginning with the step's node.
std::vector<std::int32_t> Operator::ids_in_turn() const {
  std::vector<std::int32_t> ids = ids_of(is_any);
  std::ranges::rotate(ids, ids.begin() + step_.node % std::ssize(ids));
  return ids;
}

void Operator::start(const Site& site, const Member& member, Preparation preparation) {
  if (&site == &site_)
    files_of_node_[member.id].insert(
        settings_of(spec_.service).file_of(spec_.cluster, site, member));
  run_.events.add({.kind = "operator.start",
                   .node = run_.world.name_of(member.machine->node()),
                   .text = fmt::format("was started as node {} of {}", member.id, site.name),
                   .weight = Weight::routine});
  member.machine->start(service_.unit(site, member, preparation));
}

Result<> Operator::stop(const std::vector<Member>& members) {
  for (const Member& member : members) {
    run_.events.add({.kind = "operator.stop",
                     .node = run_.world.name_of(member.machine->node()),
                     .text = fmt::format("was stopped as node {}", member.id)});
    member.machine->stop();
  }
  const auto runs = [](const Member& member) { return member.machine->is_running(); };
  do {
    TRY(pause(10ms));
  } while (std::ranges::any_of(members, runs));
  return {};
}

/// The variant decides whether the process is killed, which its peers notice at once.
Result<> Operator::crash(const Member& member) {
  const bool is_killed = hash_text("crash", static_cast<std::uint64_t>(step_.variant)) % 2 == 0;
  note("operator.crash", is_killed ? "was killed" : "lost its power", member.machine);
  is_killed ? member.machine->kill() : member.machine->lose_power();
  crashed_.insert(member.id);
  ledger_.allow_failover();
  return pause(1ms);
}

Result<> Operator::pause(Duration time) { return sleep_until(after(env_->clock.now(), time)); }

/// Runs the command until it succeeds. The time limit counts from the end of the step's mistake.
Result<> Operator::repeat(const std::string& what, const std::function<Result<>()>& command) {
  const Time began = run_.world.now();
  // A throttled broker copies faster than the clients write, but it copies all that they wrote.
  const bool is_throttled = operations_spec_of(run_.scenario).cluster.slow_copies.low != 0;
  const Duration copying = is_throttled ? began - Time() : Duration();
  const Time deadline =
      after(std::max(began, mistake_ends_), run_.scenario.liveness_bound + copying);
  for (;;) {
    const Result<> done = command();
    if (done) return {};
    TRY(pause(retry_pause));
    if (run_.world.now() < deadline) continue;

    run_.report({.anomaly = std::string(checkers::anomaly::no_progress),
                 .sentence = fmt::format("for {} the operator could not {}: {}",
                                         in_seconds(deadline - began), what, done.error().detail),
                 .variant = "stuck"});
    return Error(Errc::timed_out);
  }
}

Result<> Operator::lose_rights() {
  if (!spec_.cluster.partial_rights) return {};
  TRY(repeat("add an ACL", [&] { return service_.revoke_rights(*env_, site_); }));
  note("operator.rights", "lost the right to describe the clients' topic");
  return pause(retry_pause);
}

Result<> Operator::wait_until_healthy(const Site& site) {
  if (&site == &site_ && has_static_voters())
    TRY(correct_stale_files([&] { return service_.check_health(*env_, site).has_value(); }));
  return repeat("get `health` to succeed for " + site.name, [&] {
    const Result<> healthy = service_.check_health(*env_, site);
    if (!healthy) forget_intruders(site);
    return healthy;
  });
}

Result<> Operator::wait_until_ready(const Member& member) {
  return repeat(fmt::format("start node {}", member.id), [&] {
    return member.machine->is_ready() ? Result<>() : Error(Errc::closed, "it is not ready");
  });
}

Result<> Operator::check_writes(const Site& site, const Ledger::Mark& expected) {
  std::set<std::int64_t> read;
  TRY(repeat("read from " + site.name, [&]() -> Result<> {
    read = TRY(service_.read_all(*env_, site));
    return {};
  }));
  ledger_.check_read(expected, read, site.name);

  if (&site != &site_ && !read.empty() && *read.rbegin() >= expected.next_value) {
    run_.report({.anomaly = std::string(checkers::anomaly::garbage_read),
                 .sentence = fmt::format("{} has write {}, which production got after the backup",
                                         site.name, *read.rbegin())});
  }
  return {};
}

/// Tells the ledger what the guides promise during the present step.
void Operator::expect_service() {
  if (run_.is_beyond_fault_model()) return ledger_.allow_outage();
  // A process that starts while DNS is silent can resolve no name.
  const bool starts_processes = step_.procedure != Procedure::wait;
  if (makes(Mistake::silent_dns) && starts_processes) return ledger_.allow_outage();
  // A failover may need a lookup of the new controller, and then one of the new leader.
  ledger_.expect_service(service_.targets(),
                         makes(Mistake::slow_dns) ? 2 * outage_max : outage_max);
}

/// Adds one of the operator's actions to the report.
void Operator::note(std::string kind, std::string text, const Machine* machine) const {
  run_.events.add({.kind = std::move(kind),
                   .node = machine != nullptr ? run_.world.name_of(machine->node()) : "operator",
                   .text = std::move(text),
                   .role = RunEvent::Role::fault});
}

}  // namespace faultline::harness::operations
