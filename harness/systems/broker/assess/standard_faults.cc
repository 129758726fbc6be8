#include "harness/systems/broker/assess/standard_faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/catalog/probes.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness::assess {
namespace {

using enum StandardFault::Shape;
using enum FaultKind;

constexpr std::string_view leader = "leader of orders-";
constexpr std::string_view follower = "follower of orders-";  // This role means the first follower.
constexpr std::string_view followers = "followers of orders-";
constexpr std::string_view coordinator = "coordinator of app";
constexpr std::string_view controller = "active controller";
constexpr std::string_view member = "member of app";

// With the default broker.session.timeout.ms, the controller has fenced an unreachable broker after
// 15 s.
std::vector<StandardFault> make_standard_faults() {
  const std::string_view election = probes::leader_begins.name;
  return {
      {"no-fault", "no fault", none, {}, true},
      {"kill-leader", "leader killed", single, {{kill, leader}}, true},
      {"power-leader", "leader loses power", single, {{power_loss, leader}}},
      {"pause-leader", "leader paused", single, {{pause, leader}}, true},
      // The pause is shorter than the request timeout, so the clients are still waiting when the
      // old leader resumes.
      {"short-pause-leader", "leader paused for 16 s", single, {{pause, leader, 0s, 16s}}, true},
      {"isolate-leader", "leader isolated", single, {{partition, leader}}},
      {"kill-coordinator", "coordinator killed", single, {{kill, coordinator}}, false, "subject"},
      {"power-coordinator",
       "coordinator loses power",
       single,
       {{power_loss, coordinator}},
       false,
       "subject"},
      {"pause-coordinator", "coordinator paused", single, {{pause, coordinator}}},
      {"isolate-coordinator", "coordinator isolated", single, {{partition, coordinator}}},
      {"kill-controller", "controller killed", single, {{kill, controller}}, true},
      {"power-controller", "controller loses power", single, {{power_loss, controller}}},
      {"pause-controller", "controller paused", single, {{pause, controller}}, true},
      {"isolate-controller", "controller isolated", single, {{partition, controller}}},
      {"rack", "a rack loses power", rack, {{power_loss, ""}}},
      {"power-all", "all lose power", all, {{power_loss, "all servers"}}},
      {"lost-disk", "leader loses its disk", single, {{wipe, leader}}},
      // KIP-966 addresses this case.
      {"last-replica",
       "last replica loses power",
       sequence,
       {{pause, followers}, {power_loss, leader, 15s, 15s}}},
      {"stale-replica",
       "stale replica returns first",
       sequence,
       {{kill, follower, 0s, 30s}, {kill, followers, 20s, 40s}, {kill, leader, 20s, 40s}}},
      {"kill-new-leader",
       "new leader killed too",
       sequence,
       {{kill, leader, 0s, 40s}, {kill, "actor", 0s, 20s, election}}},
      {"rolling-restart", "rolling restart", rolling_restart, {{stop, "", 0s, restart_time}}, true},
      {"kill-consumer", "consumer dies", single, {{kill, member}}, true, "actor"},
  };
}

struct Victim {
  std::string_view node;
  std::string_view word;
  std::string_view when{};
};

struct FaultChoice {
  FaultKind kind;
  std::string_view words;
};

/// Builds a random sequence of two or three faults, seeded by `number`.
StandardFault sample_combination(std::uint64_t number) {
  const std::array victims{Victim{leader, "leader"},
                           Victim{leader, "leader"},
                           Victim{follower, "follower"},
                           Victim{followers, "followers"},
                           Victim{coordinator, "coordinator"},
                           Victim{controller, "controller"},
                           Victim{"actor", "new leader", probes::leader_begins.name},
                           Victim{"actor", "committing consumer", probes::member_commits.name}};
  // The last two faults destroy unsynced data.
  constexpr std::array fault_choices{
      FaultChoice{kill, "killed"}, FaultChoice{pause, "paused"}, FaultChoice{partition, "isolated"},
      FaultChoice{power_loss, "loses power"}, FaultChoice{wipe, "loses its disk"}};

  RandomStream random = RandomSource(number).stream("combination");
  StandardFault fault{fmt::format("hunt-{}", number), "", sequence};
  const std::uint64_t count = 2 + random.below(2);
  for (Duration after{}; fault.steps.size() < count;
       after += std::chrono::seconds(random.below(16))) {
    // The first step has no trigger condition, so that the later steps have a fault to overlap
    // with.
    const Victim& victim =
        victims[random.below(fault.steps.empty() ? victims.size() - 2 : victims.size())];
    const bool is_consumer = victim.when == probes::member_commits.name;

    const bool may_take_data =
        !fault.has_step(power_loss) && !fault.has_step(wipe) && victim.node != followers;
    std::size_t choices = may_take_data && victim.node != controller ? fault_choices.size()
                                                                     : fault_choices.size() - 2;

    // Exclude disk loss after a fault on all followers. Kafka would then elect the last leader
    // despite its empty disk, and no setting prevents that.
    if (choices == fault_choices.size() &&
        std::ranges::count(fault.steps, followers, &FaultStep::node) > 0)
      --choices;
    if (is_consumer) choices = 2;

    const FaultChoice& blow = fault_choices[random.below(choices)];
    fault.steps.push_back(
        {blow.kind, victim.node, after, std::chrono::seconds(5 + random.below(30)), victim.when});
    fault.title += fmt::format("{}{} {}", fault.title.empty() ? "" : ", ", victim.word, blow.words);
  }
  return fault;
}

// By this time the group has formed and committed. The range covers the heartbeat and auto-commit
// intervals.
constexpr Range<Duration> first_fault{10s, 15s};
// The data lost in a power loss depends on the last page cache writeback, which Linux does every 30
// to 35 s. The fault must come after the first writeback, because a real group is older than that
// and does not lose all of its offsets.
constexpr Range<Duration> first_power_loss{45s, 80s};
constexpr Duration burst_lead = 35ms;
constexpr Duration busy_latency = 3ms;
constexpr Duration recovery_time = 15s;
// A commit reaches its coordinator within this time.
constexpr Duration commit_delay = 1ms;
constexpr Duration restart_interval = 15s;
// Servers without a configured rack are assumed to be spread over this many racks.
constexpr std::size_t unknown_racks = 3;

class FaultPlanner {
 public:
  FaultPlanner(Scenario& scenario, const StandardFault& fault, std::uint64_t seed, Duration at)
      : scenario_(scenario), fault_(fault), seed_(seed), at_(at) {}

  void plan() {
    add_burst();
    if (fault_.shape != none && spec_of(scenario_).cluster.brokers.high > 1) add_replication_lag();
    scenario_.duration = at_ + recovery_time;
    if (fault_.shape == rolling_restart) return add_restarts(fault_.steps.front());

    const bool has_followers = replication_of(scenario_, spec_of(scenario_).topics.front()) > 1;
    for (FaultStep step : fault_.steps) {
      if (!has_followers && (step.node == follower || step.node == followers)) continue;
      if (!fault_.node_at_commit.empty() && seed_ % 2 == 1) {
        step.node = fault_.node_at_commit;
        step.when = probes::member_commits.name;
      }
      add(step, node_of(step));
      scenario_.duration =
          std::max(scenario_.duration, at_ + step.after + step.lasts + recovery_time);
    }
  }

 private:
  std::string node_of(const FaultStep& step) const {
    if (fault_.shape == rack) return first_rack();
    if (!step.node.ends_with("orders-")) return std::string(step.node);
    const auto partitions =
        static_cast<std::uint64_t>(spec_of(scenario_).topics.front().partitions.high);
    return fmt::format("{}{}", step.node, seed_ % partitions);
  }

  void add(const FaultStep& step, std::string node) {
    FaultSpec& fault = scenario_.faults.emplace_back();
    fault.kind = step.kind;
    fault.node = std::move(node);
    fault.at = {at_ + step.after, at_ + step.after};
    fault.when = step.when;
    if (step.when == probes::member_commits.name)
      fault.delay = Range<Duration>{commit_delay, commit_delay};
    (info_of(step.kind).lasts ? fault.lasts : fault.restart_after) =
        Range<Duration>{step.lasts, step.lasts};
    // Clients can still reach an isolated server, so the server may acknowledge records that it
    // cannot replicate.
    if (step.kind == partition) fault.peer = "servers";
  }

  void add_restarts(FaultStep step) {
    // Without a controlled shutdown, the controller is not told that a broker is stopping.
    if (spec_of(scenario_).cluster.config.contains("controlled.shutdown.max.wait.ms"))
      step.kind = kill;
    for (const std::string& server : server_names(scenario_)) {
      add(step, server);
      step.after += restart_interval;
    }
    scenario_.duration = at_ + step.after;
  }

  // Eight producers send for 60 ms. The fault is injected in the middle of the burst, when they are
  // already connected.
  void add_burst() {
    Producer burst = spec_of(scenario_).producers.front();
    burst.name = "burst";
    burst.count = 8;
    burst.every = {1ms, 2ms};
    burst.batch = {1, 1};
    burst.sends = 40;
    burst.from = at_ - burst_lead;
    spec_of(scenario_).producers.push_back(std::move(burst));
  }

  // On an idle network, followers lag by only a quarter of a millisecond, so few runs would have
  // records that only the leader holds.
  void add_replication_lag() {
    add({slow_network, "", -burst_lead, 2 * burst_lead}, "all brokers");
    scenario_.faults.back().peer = "all brokers";
    scenario_.faults.back().latency = Range<Duration>{busy_latency, busy_latency};
  }

  std::string first_rack() const {
    if (spec_of(scenario_).cluster.racks.high > 0) return "rack-0";
    std::string list;
    const std::vector<std::string> brokers = broker_names(scenario_);
    for (std::size_t i = 0; i < brokers.size(); i += unknown_racks)
      list += (i == 0 ? "" : ", ") + brokers[i];
    return spec_of(scenario_).cluster.dedicated_controllers.high
               ? list + ", " + voter_names(scenario_).front()
               : list;
  }

  Scenario& scenario_;
  const StandardFault& fault_;
  const std::uint64_t seed_;
  const Duration at_;
};

}  // namespace

bool StandardFault::has_step(FaultKind kind) const {
  return std::ranges::count(steps, kind, &FaultStep::kind) > 0;
}
bool StandardFault::hits_controller() const {
  return std::ranges::count(steps, controller, &FaultStep::node) > 0;
}

std::span<const StandardFault> standard_faults() {
  static const std::vector<StandardFault> faults = make_standard_faults();
  return faults;
}

std::span<const StandardFault> fault_combinations() {
  static const std::vector<StandardFault> faults = [] {
    constexpr std::uint64_t count = 40;
    std::vector<StandardFault> sampled;
    for (std::uint64_t number = 1; number <= count; ++number)
      sampled.push_back(sample_combination(number));
    return sampled;
  }();
  return faults;
}

std::optional<Scenario> with_fault(Scenario model, const StandardFault& fault, std::uint64_t seed) {
  const Range<Duration> moments = fault.has_step(power_loss) ? first_power_loss : first_fault;
  const Duration at =
      RandomSource(seed).stream("moment of the fault").between(moments.low, moments.high);
  model.name = fault.name;
  FaultPlanner(model, fault, seed, std::chrono::floor<std::chrono::milliseconds>(at)).plan();
  return problems_of(model).empty() ? std::optional(std::move(model)) : std::nullopt;
}

}  // namespace faultline::harness::assess
