#include "harness/systems/kafka/assess/standard_faults.h"

#include <array>

#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness::assess {
namespace {

using enum StandardFault::Shape;
using enum FaultKind;

constexpr std::string_view leader = "leader of orders-";  // the seed chooses the partition
constexpr std::string_view coordinator = "coordinator of app";
constexpr std::string_view controller = "active controller";

constexpr auto all_faults = std::to_array<StandardFault>({
    {"no-fault", "no fault", none, kill, "", true},
    {"kill-leader", "leader killed", single, kill, leader, true},
    {"power-leader", "leader loses power", single, power_loss, leader},
    {"pause-leader", "leader paused", single, pause, leader, true},
    // Longer than the session of the broker, and shorter than the request timeout: the clients are still waiting when it resumes.
    {"short-pause-leader", "leader paused for 16 s", single, pause, leader, true, 16s},
    {"isolate-leader", "leader isolated", single, partition, leader},
    {"kill-coordinator", "coordinator killed", single, kill, coordinator},
    {"power-coordinator", "coordinator loses power", single, power_loss, coordinator},
    {"pause-coordinator", "coordinator paused", single, pause, coordinator},
    {"isolate-coordinator", "coordinator isolated", single, partition, coordinator},
    {"kill-controller", "controller killed", single, kill, controller, true},
    {"power-controller", "controller loses power", single, power_loss, controller},
    {"pause-controller", "controller paused", single, pause, controller, true},
    {"isolate-controller", "controller isolated", single, partition, controller},
    {"rack", "a rack goes dark", rack, power_loss},
    {"power-all", "all lose power", all, power_loss, "all servers"},
    {"lost-disk", "leader loses its disk", single, wipe, leader},
    {"last-replica", "last replica loses power", last_replica, power_loss, leader},
    {"rolling-restart", "rolling restart", rolling_restart, stop, "", true},
    {"kill-consumer", "consumer dies", single, kill, "member of app", true},
});

// The group has formed and committed by then. The spread covers the periods of heartbeats and of auto-commit.
constexpr Range<Duration> first_fault{10s, 15s};
// What a power loss takes depends on when Linux last wrote the page cache back, which it does every 30 to 35 s. It has to come
// after the first time: a real group is older than that, and does not lose all the offsets that it ever had.
constexpr Range<Duration> first_power_loss{45s, 80s};
constexpr Duration burst_lead = 35ms;
constexpr Duration busy_latency = 3ms;
constexpr Duration recovery_time = 15s;
// The case of KIP-966. By then the controller has fenced the paused followers, at the default of broker.session.timeout.ms.
constexpr Duration last_replica_time = 15s;
constexpr Duration last_replica_down = 15s;
constexpr Duration restart_down = 5s;
constexpr Duration restart_interval = 15s;
// Servers that do not know of racks stand in so many all the same.
constexpr std::size_t unknown_racks = 3;

class FaultPlanner {
 public:
  FaultPlanner(Scenario& scenario, const StandardFault& fault, std::string node, Duration at)
      : scenario_(scenario), fault_(fault), node_(std::move(node)), at_(at) {}

  void plan() {
    add_burst();
    if (fault_.shape != none && spec_of(scenario_).cluster.brokers.high > 1) add_replication_lag();
    scenario_.duration = at_ + fault_.lasts + recovery_time;
    switch (fault_.shape) {
      case none: scenario_.duration = at_ + recovery_time; return;
      case single:
      case all: return add(fault_.kind, node_, at_, fault_.lasts);
      case rack: return add(fault_.kind, first_rack(), at_, fault_.lasts);
      case last_replica:
        if (replication_of(scenario_, spec_of(scenario_).topics.front()) > 1)
          add(pause, "followers" + node_.substr(node_.find(' ')), at_, fault_.lasts);
        return add(fault_.kind, node_, at_ + last_replica_time, last_replica_down);
      case rolling_restart:
        scenario_.duration = at_;
        for (const std::string& server : server_names(scenario_)) {
          add(stop, server, scenario_.duration, restart_down);
          scenario_.duration += restart_interval;
        }
    }
  }

 private:
  void add(FaultKind kind, std::string node, Duration at, Duration lasts) {
    FaultSpec& fault = scenario_.faults.emplace_back();
    fault.kind = kind;
    fault.node = std::move(node);
    fault.at = {at, at};
    (info_of(kind).lasts ? fault.lasts : fault.restart_after) = Range<Duration>{lasts, lasts};
    // Clients still reach an isolated server. That is the case in which it acknowledges what it cannot replicate.
    if (kind == partition) fault.peer = "servers";
  }

  // Eight producers send for 60 ms. The fault strikes in the middle, when they have their connections.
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

  // On an idle network followers are a quarter of a millisecond behind, and few runs would show what only the leader has.
  void add_replication_lag() {
    add(slow_network, "all brokers", at_ - burst_lead, 2 * burst_lead);
    scenario_.faults.back().peer = "all brokers";
    scenario_.faults.back().latency = Range<Duration>{busy_latency, busy_latency};
  }

  std::string first_rack() const {
    if (spec_of(scenario_).cluster.racks.high > 0) return "rack-0";
    std::string list;
    const std::vector<std::string> brokers = broker_names(scenario_);
    for (std::size_t i = 0; i < brokers.size(); i += unknown_racks) list += (i == 0 ? "" : ", ") + brokers[i];
    return spec_of(scenario_).cluster.dedicated_controllers.high ? list + ", " + voter_names(scenario_).front() : list;
  }

  Scenario& scenario_;
  const StandardFault& fault_;
  const std::string node_;
  const Duration at_;
};

}  // namespace

std::span<const StandardFault> standard_faults() { return all_faults; }

std::optional<Scenario> with_fault(Scenario model, const StandardFault& fault, std::uint64_t seed) {
  const Range<Duration> moments = fault.kind == power_loss ? first_power_loss : first_fault;
  const Duration at = RandomSource(seed).stream("moment of the fault").between(moments.low, moments.high);
  model.name = fault.name;
  std::string node(fault.node);
  if (node == leader) node += std::to_string(seed % static_cast<std::uint64_t>(spec_of(model).topics.front().partitions.high));
  FaultPlanner(model, fault, node, std::chrono::floor<std::chrono::milliseconds>(at)).plan();
  return problems_of(model).empty() ? std::optional(std::move(model)) : std::nullopt;
}

}  // namespace faultline::harness::assess
