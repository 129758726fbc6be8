// Monitor is the base of all checks that look inside the simulated brokers.
//
// A monitor owns its tables, and only reads the servers. It overrides the moments that it needs,
// and subscribes to trace events in its constructor. To add one, write its class, and give it a
// line in monitors.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/cluster/broker_host.h"
#include "harness/systems/broker/monitors/replica_table.h"
#include "harness/systems/broker/monitors/running_server.h"
#include "harness/systems/broker/monitors/watched_cluster.h"
#include "runtime/trace_event.h"

namespace faultline::harness {

/// No function may suspend unless it says so. Each moment reaches the monitors in the order in
/// which they were made.
class Monitor {
 public:
  enum class Works : std::uint8_t {
    with_invariants,  // Only in runs with invariants, and only within the fault model.
    always,
  };

  /// `cluster` outlives this object, and its world does not run after this object is destroyed.
  explicit Monitor(WatchedCluster& cluster, Works works = Works::with_invariants);
  virtual ~Monitor() = default;
  Monitor(const Monitor&) = delete;
  Monitor& operator=(const Monitor&) = delete;

  // --- the life of a server ---

  virtual void added(const BrokerHost& /*host*/) {}
  /// A process begins on the host. This moment and added() also come beyond the fault model.
  virtual void started(const BrokerHost& /*host*/) {}
  /// The process has opened its files, and serves nobody yet. The broker is not const, so that the
  /// monitor can add listeners to it.
  virtual void opened(const BrokerHost& /*host*/, Broker& /*broker*/) {}
  /// A fault is about to end the process.
  virtual void before_end(const BrokerHost& /*host*/, const Broker& /*broker*/) {}
  /// The process is destroying its broker, for whatever reason.
  virtual void closing(const BrokerHost& /*host*/) {}
  /// The host has got another disk.
  virtual void wiped(const BrokerHost& /*host*/) {}

  // --- on a fiber of a process with the broker role, which reads logs as that broker does ---

  /// Follows opened(). Nothing is appended meanwhile. May suspend.
  virtual void read_recovered(const BrokerHost& /*host*/, Broker& /*broker*/) {}
  /// Comes every few seconds, and just before read_at_rest(). May suspend.
  virtual void read_running(Broker& /*broker*/) {}
  /// Comes once, when the clients have ended. May suspend.
  virtual void read_at_rest(Env& /*env*/, Broker& /*broker*/) {}

  // --- the whole cluster ---

  /// Comes ten times a second. With invariants, look() follows it.
  virtual void tick(RunningServers /*servers*/) {}
  /// Comes at each tick, after an election in the quorum, and before a fault ends a process. With
  /// invariants, the ReplicaTable is up to date both here and in tick().
  virtual void look(RunningServers /*servers*/) {}
  /// Comes between two looks, after a turn in which a log has changed what other nodes rely on.
  /// spot_check_partition() follows for each such partition.
  virtual void spot_check(RunningServers /*servers*/) {}
  /// `replicas` are those of WatchedCluster::running_replicas().
  virtual void spot_check_partition(const TopicIdPartition& /*id*/,
                                    std::span<const RunningReplica> /*replicas*/) {}

  // --- the audit, in which all servers lose power once more ---

  virtual void before_power_loss(RunningServers /*servers*/) {}
  /// May run the world.
  virtual void after_power_loss() {}

  bool works_now() const { return works_ == Works::always || state_.checks_invariants(); }

 protected:
  /// Calls `take` for each event of `points` that a server emits, also beyond the fault model.
  void subscribe(const std::vector<const TracePoint*>& points,
                 std::function<void(const BrokerHost&, const sim::TraceEvent&)> take);
  /// Calls `take(host, event)` for each typed event of this kind.
  template <class Event, class Take>
  void subscribe(Take take) {
    subscribe({&Event::point}, [take](const BrokerHost& host, const sim::TraceEvent& traced) {
      take(host, *read_event<Event>(traced.point, traced.fields));
    });
  }

  /// Reports the findings, if there are any, and returns whether there were.
  bool report(std::vector<checkers::Finding>&& findings) const {
    if (findings.empty()) return false;
    state_.report(std::move(findings));
    return true;
  }
  /// Like the above, and counts that the rules of `set` were applied to `things` items.
  bool report(const checkers::RuleSet& set, std::vector<checkers::Finding>&& findings,
              std::uint64_t things = 1) const {
    state_.run.count(set, things);
    return report(std::move(findings));
  }

  WatchedCluster& cluster_;
  BrokerState& state_;

 private:
  bool ever_works() const { return works_ == Works::always || state_.has_invariants; }

  const Works works_;
};

}  // namespace faultline::harness
