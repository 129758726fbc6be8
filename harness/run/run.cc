#include "harness/run/run.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "broker/catalog/catalog.h"
#include "broker/log/trace_points.h"
#include "broker/replica/trace_points.h"
#include "harness/faults/nemesis.h"
#include "harness/scenario/draw.h"
#include "harness/systems/kafka/broker_host.h"
#include "harness/systems/kafka/cluster_plan.h"
#include "harness/systems/kafka/damage_guard.h"
#include "harness/systems/kafka/explain/server_log.h"
#include "harness/systems/kafka/judge.h"
#include "harness/systems/kafka/majority_proof.h"
#include "harness/systems/kafka/monitors/cluster_monitor.h"
#include "harness/systems/kafka/monitors/log_monitor.h"
#include "harness/systems/kafka/monitors/property_monitor.h"
#include "harness/systems/kafka/monitors/retention_monitor.h"
#include "harness/systems/kafka/monitors/snapshot.h"
#include "harness/systems/kafka/monitors/transaction_monitor.h"
#include "harness/systems/kafka/sole_topic.h"
#include "harness/systems/kafka/workloads/admin_load.h"
#include "harness/systems/kafka/workloads/consumer_load.h"
#include "harness/systems/kafka/workloads/group_load.h"
#include "harness/systems/kafka/workloads/pipeline_load.h"
#include "harness/systems/kafka/workloads/producer_load.h"
#include "harness/systems/kafka/workloads/setup_load.h"
#include "quorum/node/trace_points.h"
#include "sim/world.h"

namespace faultline::harness {
namespace {

// How often everything is looked at and stopped brokers are noticed. Logs that move and elections are looked at as soon as they
// do.
constexpr Duration tick_interval = 100ms;
constexpr Duration voting_request_life = 10s;  // with all attempts, and copies on their way
constexpr Duration start_time = 20ms;
constexpr Duration audit_restart = 10ms;
constexpr Duration audit_time = 5s;

// A time between both ends, near the lower one more often than not: a quarter of the span on average.
sim::Delay delay_of(const Range<Duration>& range) {
  return {.min = range.low, .mean_extra = (range.high - range.low) / 4, .max = range.high};
}

// Half of the places in a run, each one time in twenty: enough to meet other rare things there, and to get on all the same.
constexpr sim::BuggifyOptions rare_paths{.site_enabled = {1, 2}, .fires = {1, 20}};

sim::Options world_options(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
  sim::Options world;
  world.seed = seed;
  world.link.latency = delay_of(scenario.network.latency);
  world.disk.read_time = delay_of(scenario.disk.read_latency);
  world.disk.write_time = delay_of(scenario.disk.write_latency);
  world.disk.sync_time = delay_of(scenario.disk.sync_latency);
  world.disk.capacity_bytes = static_cast<std::uint64_t>(scenario.disk.capacity_bytes);
  if (scenario.buggify) world.buggify = rare_paths;
  world.random_schedule = scenario.random_schedule;
  world.trace_keep = options.keep_trace ? sim::TraceKeep::all : sim::TraceKeep::none;
  return world;
}

/// Whether a client had a record acknowledged, sent one with acks=0, or read one.
bool achieved_anything(const checkers::LogHistory& history) {
  return std::ranges::any_of(history.operations, [](const checkers::LogOperation& operation) {
    const bool moves_records = operation.kind == checkers::OperationKind::send || operation.kind == checkers::OperationKind::poll;
    return moves_records && operation.told() == checkers::Outcome::ok && operation.record_count > 0;
  });
}

class Trial {
 public:
  Trial(const Scenario& scenario, std::uint64_t seed, const RunOptions& options)
      : options_(options),
        drawn_(draw(scenario, seed)),
        world_(world_options(drawn_.scenario, seed, options)),
        state_(drawn_.scenario, seed, world_),
        monitor_(state_),
        cluster_monitor_(state_),
        retention_(state_) {
    state_.events = EventLog(world_, options.on_event);
    world_.on_event([this](const sim::TraceEvent& traced) {
      log_trace_event(state_, traced);
      if (const auto batch = event_in<BatchOutOfOrder>(traced)) check_refusal(traced.node, *batch);
      if (const auto change = event_in<quorum::LeaderChanged>(traced); change && change->leads) check_election();
      if (traced.point != nullptr) check_retention(traced);
    });
    if (drawn_.scenario.checks.invariants) {
      world_.on_points(
          {&WatermarkMoved::point, &LogCheckpointed::point, &MemberProposed::point}, [this](const sim::TraceEvent& traced) {
            if (const auto moved = event_in<WatermarkMoved>(traced)) check_soon(moved->directory);
            if (const auto saved = event_in<LogCheckpointed>(traced)) check_soon(saved->directory);
            if (const auto member = event_in<MemberProposed>(traced)) {
              state_.vouched_for.emplace(partition_in(member->directory), member->partition_epoch, member->broker_epoch);
            }
          });
    }
    add_servers();
    add_clients();
    world_.set_damage_filter([this](sim::NodeId node, std::string_view path, sim::FaultKind kind) {
      return damage_guard_.allows(*hosts_.at(node.value()), path, kind);
    });
    nemesis_ = std::make_unique<Nemesis>(world_, drawn_.scenario, seed, nodes_);
    nemesis_->set_find_target([this](const Target& target) { return find(target); });
    nemesis_->set_on_strike(options.on_strike);
    nemesis_->set_before_end([this](const std::string& name) {
      if (!drawn_.scenario.checks.invariants) return;
      cluster_monitor_.check(running_servers(hosts_));
      for (const auto& host : hosts_) {
        if (host->name() == name) host->before_end();
      }
    });
    nemesis_->set_broker_acts({
        .stop = [this](const std::string& name, Duration restart_after) { host_of(name).stop(restart_after); },
        .wiped =
            [this](const std::string& name, Duration restart_after) {
              monitor_.forget(host_of(name).node_id());
              create_topics_again(restart_after);
            },
        .move = [this](const std::string& name) { host_of(name).move(); },
    });
  }

  /// Ends every process first: what they leave behind on their way out goes to the members that die before the world.
  ~Trial() {
    for (std::size_t i = 0; i < world_.node_count(); ++i) {
      const sim::NodeId node(static_cast<sim::NodeId::rep>(i));
      if (world_.is_running(node)) world_.kill(node);
    }
  }
  Trial(const Trial&) = delete;
  Trial& operator=(const Trial&) = delete;

  RunResult run() {
    const ProbeListener listener([this](const Probe& probe, std::int32_t subject) { reached(probe, subject); });
    if (options_.on_built) options_.on_built(world_, [this](sim::NodeId node) { return broker_on(node); });
    const Duration bound = drawn_.scenario.liveness.bound;
    // Topics are spread over the brokers that there are: all of them first.
    bool set_up = state_.wait_until([this] { return all_brokers_serve(); }, within(bound));
    world_.restart(setup_, Duration{});
    set_up = set_up && state_.wait_until([this] { return set_up_; }, within(bound));
    if (set_up) {
      state_.began = world_.now();
      world_.count_times_from(state_.began);
      if (options_.on_begin) options_.on_begin(state_.began - Time{});
      state_.events.add_phase("phase.workload", "the trial begins");
      work();
      const bool core_is_alive = !core_ || prove_core();
      heal();
      if (core_is_alive) prove();
      audit();
    }
    return result(set_up);
  }

 private:
  void add_servers() {
    for (Server& server : *plan_cluster(drawn_.scenario, state_.seed)) {
      hosts_.push_back(std::make_unique<BrokerHost>(state_, monitor_, cluster_monitor_.votes(), std::move(server)));
      BrokerHost& host = *hosts_.back();
      const sim::NodeId node = world_.add_node(host.name(), host.hosts(), [&host](Env& env) { host.run(env); });
      nodes_[host.name()] = node;
      host.set_node(node);
      state_.recorder.names().nodes[host.node_id()] = host.name();
    }
  }

  std::vector<std::string> find(const Target& target) const {
    const Scenario& scenario = drawn_.scenario;
    switch (target.kind) {
      case Target::Kind::all_brokers: return broker_names(scenario);
      case Target::Kind::all_servers: return server_names(scenario);
      case Target::Kind::all_voters: return voter_names(scenario);
      case Target::Kind::majority_of_voters: {
        std::vector<std::string> voters = voter_names(scenario);
        voters.resize(voters.size() / 2 + 1);
        return voters;
      }
      default: break;
    }
    std::vector<std::string> names;
    std::vector<std::int32_t> ids = ids_of(target, running_servers(hosts_), state_.damage);
    // No fault takes the disk of a server that is just being made a voter: of two voters, both are needed to take one out again.
    if (target.kind == Target::Kind::replaceable_broker) {
      std::erase_if(ids, [this](std::int32_t id) {
        const auto asked = state_.asked_to_vote.find(id);
        return asked != state_.asked_to_vote.end() && world_.now() < after(asked->second, voting_request_life);
      });
    }
    for (const auto& host : hosts_) {
      if (std::find(ids.begin(), ids.end(), host->node_id()) != ids.end()) names.push_back(host->name());
    }
    return names;
  }

  void add_clients() {
    std::uint32_t number = 0;
    for (const Producer& spec : drawn_.scenario.producers) {
      add_group(spec.name, spec.count, [this, &spec, &number](Client& client) {
        return
            [this, &spec, &client, own = number++](Env& env) { run_producer(env, state_, spec, client.name, own, client.count); };
      });
    }
    for (const Consumer& spec : drawn_.scenario.consumers) {
      add_group(spec.name, spec.count, [this, &spec](Client& client) {
        return [this, &spec, &client](Env& env) { run_consumer(env, state_, spec, client.name, client.count); };
      });
    }
    for (const Admin& spec : drawn_.scenario.admins) {
      add_group(spec.name, spec.count, [this, &spec](Client& client) {
        return [this, &spec, &client](Env& env) { run_admin(env, state_, spec, client.name, client.count); };
      });
    }
    for (const Group& spec : drawn_.scenario.groups) add_members(spec, number, run_group_member);
    for (const Pipeline& spec : drawn_.scenario.pipelines) add_members(spec, number, run_pipeline_member);
    setup_ = state_.add_stopped("setup", [this](Env& env) { run_setup(env, state_, set_up_); });
    reader_ = state_.add_stopped("final-reader", [this, number](Env& env) {
      run_final_reads(env, state_, "final-reader", number, state_.partitions_of({}), reads_);
    });
    if (drawn_.scenario.liveness.core != CoreKind::all) core_.emplace(state_, hosts_, number + 1);
  }

  struct Client {
    std::string name;
    sim::NodeId node = sim::no_node;
    std::uint64_t count = 0;  // over all its starts: records sent, or the starts themselves
  };

  template <class MakeProgram>
  void add_group(const std::string& name, std::int64_t count, MakeProgram make_program) {
    for (std::int64_t i = 0; i < count; ++i) {
      clients_.push_back(std::make_unique<Client>());
      Client& client = *clients_.back();
      client.name = name + "-" + std::to_string(i);
      client.node = state_.add_stopped(client.name, make_program(client));
      nodes_[client.name] = client.node;
    }
  }

  template <class Spec>
  void add_members(const Spec& spec, std::uint32_t& number, void (*program)(Env&, RunState&, const Spec&, MemberLife&)) {
    std::int64_t index = 0;
    add_group(spec.name, spec.count, [&](Client& client) {
      MemberLife& life = state_.groups.members[client.name];
      life.node = client.name;
      life.index = index++;
      life.sender = number++;
      return [this, &spec, &life, program](Env& env) { program(env, state_, spec, life); };
    });
  }

  // Servers are the first nodes of the world.
  Broker* broker_on(sim::NodeId node) const { return node.value() < hosts_.size() ? hosts_[node.value()]->broker() : nullptr; }

  Time within(Duration time) const { return after(world_.now(), time); }

  void tick() {
    if (!at_work_) return;
    for (const auto& host : hosts_) host->tick();
    if (drawn_.scenario.checks.invariants) cluster_monitor_.check(running_servers(hosts_));
    const bool calm = state_.stopping || (!core_ && nemesis_->in_force().empty());
    if (drawn_.scenario.checks.invariants) transactions_.check(state_, running_servers(hosts_), calm);
    if (options_.on_snapshot) options_.on_snapshot(snapshot_of(state_, running_servers(hosts_), nemesis_->in_force()));
    world_.schedule(after(world_.now(), tick_interval), [this] { tick(); });
  }

  void reached(const Probe& probe, std::int32_t subject) {
    if (!at_work_ || world_.current_node() == sim::no_node) return;
    const std::string& actor = world_.name_of(world_.current_node());
    const auto other = std::ranges::find_if(hosts_, [&](const auto& host) { return host->node_id() == subject; });
    nemesis_->reached(probe, actor, other == hosts_.end() ? std::string() : (*other)->name());
    if (options_.on_probe) options_.on_probe(world_.now() - state_.began, probe, actor);
  }

  void check_refusal(sim::NodeId node, const BatchOutOfOrder& batch) {
    if (!drawn_.scenario.checks.invariants) return;
    for (const auto& host : hosts_) {
      if (host->node() == node && host->broker() != nullptr) monitor_.check_refusal(*host->broker(), batch);
    }
  }

  // Most wrong states last a millisecond, until the next sync or the next answer. So a look is taken as soon as a node has done
  // the turn in which something moved that others rely on.
  void check_soon(std::string_view directory) {
    if (!at_work_) return;
    if (moved_.empty()) world_.schedule(world_.now(), [this] { check_moved(); });
    moved_.emplace(directory);
  }

  void check_moved() {
    const std::vector<RunningServer> servers = running_servers(hosts_);
    for (const std::string& log : std::exchange(moved_, {})) cluster_monitor_.check_one(partition_in(log), servers, monitor_);
  }

  void check_retention(const sim::TraceEvent& traced) {
    for (const auto& host : hosts_) {
      if (host->node() == traced.node) retention_.take_note(host->node_id(), host->broker(), traced);
    }
  }

  // A quorum may have several leaders between two ticks.
  void check_election() {
    if (!at_work_ || !drawn_.scenario.checks.invariants || !is_cluster(drawn_.scenario)) return;
    world_.schedule(world_.now(), [this] { cluster_monitor_.check(running_servers(hosts_)); });
  }

  /// Requires: `name` is that of a broker; a scenario that aims such a fault at a client is refused.
  BrokerHost& host_of(const std::string& name) const {
    const auto host = std::find_if(hosts_.begin(), hosts_.end(), [&](const auto& one) { return one->name() == name; });
    ENSURE(host != hosts_.end());
    return **host;
  }

  // What an operator does who finds a broker without topics. A cluster's quorum still knows them.
  void create_topics_again(Duration restart_after) {
    if (is_cluster(drawn_.scenario)) return;
    world_.kill(setup_);
    world_.restart(setup_, restart_after);
  }

  // Those that an operator deletes and makes again are told apart from the beginning.
  void tell_topics_apart() {
    const bool any = std::ranges::any_of(drawn_.scenario.admins, [](const Admin& admin) {
      return std::ranges::find(admin.actions, AdminAction::recreate_topic) != admin.actions.end();
    });
    state_.sole_topic = [this](const std::string& name) { return sole_topic(state_, name, running_servers(hosts_)); };
    for (const Topic& topic : drawn_.scenario.topics) {
      if (any) state_.remade.stands(topic.name, newest_image(running_servers(hosts_))->topic(topic.name)->id);
    }
  }

  void take(const Branch& branch) {
    world_.reseed(static_cast<std::uint64_t>(branch.seed));
    if (branch.calm) nemesis_->cease();
  }

  // Both kinds are scheduled at one place, so that a branch from a file comes between the same two events as it did when it was
  // first taken.
  void schedule_branches() {
    for (const Branch& branch : drawn_.scenario.branches) world_.schedule(within(branch.at), [this, &branch] { take(branch); });
    for (std::size_t i = 0; i < options_.branch_points.size(); ++i) {
      world_.schedule(within(options_.branch_points[i].at), [this, i] {
        if (options_.on_branch_point(i)) take(taken_.emplace_back(options_.branch_points[i]));
      });
    }
  }

  void work() {
    schedule_branches();
    tell_topics_apart();
    for (const auto& client : clients_) world_.restart(client->node, Duration{});
    nemesis_->schedule(world_.now());
    properties_.start();
    at_work_ = true;
    tick();
    world_.run_for(drawn_.scenario.duration);
    // The proof writes and reads by itself later on: that a calm cluster works says nothing of the trial.
    clients_achieved_ = achieved_anything(state_.recorder.history());
  }

  // The clients work on meanwhile. Returns: whether what was promised to the core came true.
  bool prove_core() {
    state_.events.add_phase("phase.majority", "a majority heals, the rest is frozen");
    core_->draw();
    nemesis_->heal();
    return core_->run();
  }

  void heal() {
    state_.events.add_phase("phase.heal", "the trial is over: all faults end, all servers start");
    state_.stopping = true;
    demand_progress_of_groups(state_);
    if (core_) core_->thaw();
    nemesis_->heal();
  }

  void prove() {
    const Time deadline = within(drawn_.scenario.liveness.bound);
    const auto all_finished = [this] {
      for (const auto& client : clients_) {
        if (world_.is_running(client->node)) return false;
      }
      return true;
    };
    world_.run_for(start_time);  // what was down starts, sees that the trial is over, and ends
    clients_finished_ = state_.wait_until(all_finished, deadline);
    if (!clients_finished_) return;
    state_.events.add_phase("phase.prove", "the clients have finished: each partition must take a write and be read to its end");
    world_.restart(reader_, Duration{});
    if (!state_.wait_until([this] { return reads_.done; }, deadline)) return;
    const std::vector<TopicPartition> all = state_.partitions_of({});
    const auto any_broker = [](std::int32_t) { return true; };
    const auto converged = [&] {
      const std::vector<RunningServer> servers = running_servers(hosts_);
      not_converged_ = not_converged(all, servers, any_broker);
      if (not_converged_.empty()) not_converged_ = not_as_asked(drawn_.scenario, all, servers);
      return not_converged_.empty();
    };
    state_.wait_until(converged, deadline);
  }

  void audit() {
    at_work_ = false;
    state_.auditing = true;
    proved_ = world_.now();
    state_.events.add_phase(audit_phase, "the audit: all servers lose power once more");
    if (!drawn_.scenario.checks.invariants) return;
    check_producers();
    std::uint64_t starts = 0;
    cluster_monitor_.before_power_loss(running_servers(hosts_));
    for (const auto& host : hosts_) {
      starts += host->starts() + 1;
      host->before_end();
      world_.crash(nodes_.at(host->name()));
      world_.restart(nodes_.at(host->name()), audit_restart);
    }
    state_.wait_until([&] { return broker_starts() >= starts && all_brokers_serve(); }, within(audit_time));
    if (is_cluster(drawn_.scenario)) cluster_monitor_.judge_recovered(monitor_.recovered());
  }

  // All is quiet: what a replica remembers of producers is what its log says.
  void check_producers() {
    for (const auto& host : hosts_) host->check_producers();
    const auto is_checking = [](const auto& host) { return host->is_checking(); };
    state_.wait_until([&] { return std::ranges::none_of(hosts_, is_checking); }, within(audit_time));
  }

  std::uint64_t broker_starts() const {
    std::uint64_t starts = 0;
    for (const auto& host : hosts_) starts += host->starts();
    return starts;
  }

  bool all_brokers_serve() const {
    for (const auto& host : hosts_) {
      if (!host->serves()) return false;
    }
    return true;
  }

  RunResult result(bool set_up) {
    proved_ = std::min(proved_, world_.now());  // it may never have come so far
    RunResult result;
    result.seed = state_.seed;
    result.mask = drawn_.mask;
    result.hash = world_.hash();
    result.events = world_.event_count();
    result.simulated = world_.now() - Time{};
    result.set_up_time = state_.began - Time{};
    result.broker_starts = broker_starts();
    result.monitor_checks = monitor_.checks();
    result.records_looked_up = monitor_.records_looked_up() + cluster_monitor_.records_looked_up();
    if (core_ && set_up) result.core = core_->report();
    add_faults(result);
    if (set_up) properties_.judge(options_.on_samples);
    judge(result, state_,
          {.retention = retention_,
           .reads = reads_,
           .not_converged = not_converged_,
           .core_failure = core_ ? core_->failure() : Shortfall(),
           .proof = {state_.began, proved_},
           .set_up = set_up,
           .clients_finished = clients_finished_,
           .clients_achieved = clients_achieved_});
    if (options_.keep_trace) result.trace = world_.take_log();
    result.drawn = drawn_.scenario;
    result.drawn.branches.insert(result.drawn.branches.end(), taken_.begin(), taken_.end());
    return result;
  }

  std::string target_of(const sim::FaultEvent& event) const {
    if (event.node == sim::no_node || event.kind == sim::FaultKind::partition) return event.detail;
    const std::string& node = world_.name_of(event.node);
    return event.peer == sim::no_node ? node : node + " <> " + world_.name_of(event.peer);
  }

  // Faults enter the history, where their overlap with operations is measured; what is counted but not listed enters the counts.
  void add_faults(RunResult& result) {
    for (const sim::FaultEvent& event : world_.faults().events()) {
      const Time end = event.end == no_deadline ? world_.now() : event.end;
      if (event.start >= proved_ || end < state_.began) continue;
      state_.recorder.add_fault(
          {.name = std::string(sim::to_string(event.kind)), .target = target_of(event), .begin = event.start, .end = end});
    }
    for (const Nemesis::Interval& interval : nemesis_->unlisted()) {
      state_.recorder.add_fault({.name = std::string(info_of(interval.kind).name),
                                 .target = interval.node,
                                 .begin = interval.begin,
                                 .end = interval.end});
    }
    for (const auto& [kind, count] : nemesis_->begun()) result.ordered.push_back({std::string(info_of(kind).name), count});
    for (std::size_t i = 0; i < sim::fault_kinds; ++i) {
      const auto kind = static_cast<sim::FaultKind>(i);
      const std::uint64_t count = world_.faults().count_of(kind);
      if (count > 0) result.faults.push_back({std::string(sim::to_string(kind)), count});
    }
  }

  // Constant after construction.
  const RunOptions options_;
  const DrawnScenario drawn_;
  // Volatile.
  sim::World world_;
  RunState state_;
  LogMonitor monitor_;
  ClusterMonitor cluster_monitor_;
  RetentionMonitor retention_;
  TransactionMonitor transactions_;
  Hosts hosts_;
  PropertyMonitor properties_{state_, hosts_};
  DamageGuard damage_guard_{state_, hosts_};
  std::vector<std::unique_ptr<Client>> clients_;
  std::map<std::string, sim::NodeId> nodes_;
  std::unique_ptr<Nemesis> nemesis_;
  sim::NodeId setup_ = sim::no_node;
  sim::NodeId reader_ = sim::no_node;
  FinalReads reads_;
  Shortfall not_converged_;  // when time was up
  std::optional<CoreProof> core_;
  std::set<std::string> moved_;  // logs, since the last look at them
  std::vector<Branch> taken_;    // of the branch points
  Time proved_ = no_deadline;
  bool set_up_ = false;
  bool clients_finished_ = false;
  bool clients_achieved_ = false;
  bool at_work_ = false;  // from the first client to the audit
};

}  // namespace

std::string_view to_string(RunResult::Outcome outcome) {
  switch (outcome) {
    case RunResult::Outcome::valid: return "valid";
    case RunResult::Outcome::safety: return "safety violated";
    case RunResult::Outcome::liveness: return "liveness violated";
    case RunResult::Outcome::internal: return "internal error";
    case RunResult::Outcome::vacuous: return "tested nothing";
  }
  return "?";
}

sim::Options world_options_of(const Scenario& drawn, std::uint64_t seed) { return world_options(drawn, seed, {}); }

RunResult run_scenario(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
  std::vector<const Bug*> named;
  for (const std::string& name : scenario.bugs) named.push_back(find_bug(broker_bugs(), name));
  const ArmedBugs armed(std::move(named));
  return std::make_unique<Trial>(scenario, seed, options)->run();
}

}  // namespace faultline::harness
