// ServerHost is one simulated machine that runs a server. Like an operator, it restarts the server
// whenever it exits.
#pragma once

#include "harness/run/restart_plan.h"
#include "harness/systems/quorum/durability_monitor.h"
#include "harness/systems/quorum/erasure_monitor.h"
#include "harness/systems/quorum/history_monitor.h"
#include "harness/systems/quorum/vote_monitor.h"
#include "harness/systems/zookeeper/replica_monitor.h"
#include "zookeeper/server/run_server.h"

namespace faultline::harness::zk {

/// Returns the settings of the server with this id.
zookeeper::ServerConfig config_of(const ZooKeeperSpec& spec, std::int32_t id);

class ServerHost {
 public:
  /// Adds the node to the run. All arguments outlive this.
  ServerHost(RunState& state, std::int32_t id, ReplicaMonitor& replicas, VoteMonitor& votes,
             HistoryMonitor& histories, ErasureMonitor& erasures);
  ServerHost(const ServerHost&) = delete;
  ServerHost& operator=(const ServerHost&) = delete;

  const std::string& name() const { return name_; }
  std::int32_t id() const { return config_.id; }
  sim::NodeId node() const { return node_; }
  /// nullptr while the server is not open.
  const zookeeper::Service* service() const { return service_; }
  bool is_ready() const { return service_ != nullptr && is_ready_; }
  /// Asks the server to stop, and restarts it after `restart_after`.
  void stop(Duration restart_after);
  /// Makes the simulated operator run `faultline recover` before the next start.
  void recover_at_start() { recovers_at_start_ = true; }

 private:
  void run(Env& env);
  Result<> recover(Env& env);
  void opened(zookeeper::Service& service);
  void stepped(const raft::Core& core);

  // These members never change.
  RunState& state_;
  ReplicaMonitor& replicas_;
  VoteMonitor& votes_;
  HistoryMonitor& histories_;
  ErasureMonitor& erasures_;
  const std::string name_;
  const zookeeper::ServerConfig config_;
  const sim::NodeId node_;
  DurabilityMonitor durability_{state_.run, node_, [this](checkers::Finding finding) {
                                  state_.run.report(std::move(finding));
                                }};

  bool recovers_at_start_ = false;

  // The state of the running process.
  zookeeper::Service* service_ = nullptr;
  Event* stop_ = nullptr;
  bool is_ready_ = false;
  RestartPlan restart_;
  raft::Term led_term_;
  raft::Index snapshot_index_;
};

}  // namespace faultline::harness::zk
