// WatchedCluster shows the simulated servers to the monitors, and calls each monitor at the moments
// that monitor.h describes. It knows no particular monitor.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/cluster/broker_host.h"
#include "harness/systems/broker/faults/damage_ledger.h"
#include "harness/systems/broker/monitors/replica_table.h"
#include "harness/systems/broker/monitors/running_server.h"

namespace faultline::harness {

class Monitor;

struct RunningReplica {
  const RunningServer* server = nullptr;
  const Partition* partition = nullptr;
};

/// Returns the servers whose processes are running, in the order of `hosts`.
std::vector<RunningServer> running_servers(const Hosts& hosts);

class WatchedCluster {
 public:
  /// All references outlive this object.
  WatchedCluster(BrokerState& state, const Hosts& hosts, const DamageLedger& damage,
                 MonitorScope scope);
  WatchedCluster(const WatchedCluster&) = delete;
  WatchedCluster& operator=(const WatchedCluster&) = delete;

  // --- for the monitors ---

  void join(Monitor& monitor) { monitors_.push_back(&monitor); }
  BrokerState& state() const { return state_; }
  const Hosts& hosts() const { return hosts_; }
  /// Returns nullptr unless the node is a server. Servers are the first nodes of the world.
  const BrokerHost* host_on(sim::NodeId node) const {
    return node.value() < hosts_.size() ? hosts_[node.value()].get() : nullptr;
  }
  const DamageLedger& damage() const { return damage_; }
  std::vector<RunningServer> running() const { return running_servers(hosts_); }
  /// Returns the replicas that `servers` serve and are not truncating. The result is valid until
  /// the next call.
  std::span<const RunningReplica> running_replicas(RunningServers servers,
                                                   const TopicIdPartition& id);
  ReplicaTable& replicas() { return replicas_; }
  /// A monitor must ask this before it leaves out a check because its input is unchanged.
  bool skips_unchanged() const { return scope_ == MonitorScope::changes; }
  /// Asks for Monitor::spot_check_partition() right after the present turn.
  void spot_check_soon(std::string_view directory);

  // --- for the hosts and the deployment: the moments of the same names in Monitor ---

  void added(const BrokerHost& host);
  void started(const BrokerHost& host);
  /// Suspends, because it includes Monitor::read_recovered().
  void opened(const BrokerHost& host, Broker& broker);
  void closing(const BrokerHost& host);
  void wiped(const BrokerHost& host);
  void read_running(Broker& broker);
  void read_at_rest(Env& env, Broker& broker);
  void tick();
  /// `host` is null if the node that is about to end is a client.
  void before_end(const BrokerHost* host);
  /// The caller then cuts the power of all servers at once.
  void before_power_loss();
  void after_power_loss();
  /// Spot checks, and looks after elections, are made from the start of the first client until the
  /// audit.
  void set_at_work(bool is_at_work) { is_at_work_ = is_at_work; }

 private:
  struct ChangedLog {
    TopicPartition partition;
    bool is_due = false;
  };
  using ChangedLogs = std::map<std::string, ChangedLog, std::less<>>;  // By directory.

  template <class Tell>
  void tell_working(Tell tell);
  void look(RunningServers servers);
  void spot_check();

  // These members never change.
  BrokerState& state_;
  const Hosts& hosts_;
  const DamageLedger& damage_;
  const MonitorScope scope_;
  // These members change, and exist only in memory.
  std::vector<Monitor*> monitors_;
  ReplicaTable replicas_;
  ChangedLogs logs_;
  std::vector<ChangedLogs::value_type*> due_;     // The logs of the next spot check, by directory.
  std::vector<RunningReplica> running_replicas_;  // The buffer of running_replicas().
  bool is_at_work_ = false;
};

}  // namespace faultline::harness
