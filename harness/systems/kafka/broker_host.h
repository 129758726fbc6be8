// Hosts one process of a run's cluster on a simulated node: formats its disk, starts it with every start of the node, looks
// into its logs, and plays the operator who starts again what has stopped.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/node/broker.h"
#include "harness/systems/kafka/cluster_plan.h"
#include "harness/systems/kafka/monitors/log_monitor.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/quorum/history_monitor.h"
#include "harness/systems/quorum/vote_monitor.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline::harness {

class BrokerHost {
 public:
  BrokerHost(RunState& state, LogMonitor& monitor, VoteMonitor& votes, HistoryMonitor& histories, Server server)
      : state_(state), monitor_(monitor), votes_(votes), histories_(histories), server_(std::move(server)) {}
  BrokerHost(const BrokerHost&) = delete;
  BrokerHost& operator=(const BrokerHost&) = delete;

  /// The node's program.
  void run(Env& env);
  /// Called many times a second: looks at the logs, and restarts a broker of which a log could not be opened, as an operator has
  /// to: with a growing timeout, since that may be for good.
  void tick();
  /// Asks the broker to stop in good order; the operator starts it again `restart_after` it has.
  void stop(Duration restart_after);

  /// Has a look taken at what the logs remember of producers and at the files, now that nothing is on its way.
  void check_producers();
  /// The process is about to be ended: takes down what its logs have made durable.
  void before_end() {
    if (broker() != nullptr) monitor_.restarts().before_end(*broker());
  }
  bool is_checking() const { return look_ != nullptr && look_->is_set(); }

  /// Until release() the process ends at each of its starts: the machine stays up, and refuses connections.
  void hold() { held_ = true; }
  void release() { held_ = false; }

  /// The second data directory fails for so long, or until heal(). Then the operator restarts the broker: with an empty
  /// disk in its place if `is_lost`.
  void fail_directory(Duration lasts, bool is_lost);
  void heal() { second_fails_until_ = {}; }
  /// Whether the broker runs with a directory that has failed, even if it has not noticed yet.
  bool lacks_directory() const;

  /// The operator runs `faultline format` with its first arguments, or `faultline recover`, before the next start.
  void format_at_start() { formatted_ = false; }
  void recover_at_start() { recovers_at_start_ = true; }

  /// From its next start on the machine has another address, which is what the broker advertises.
  void move();

  const std::string& name() const { return server_.name; }
  std::int32_t node_id() const { return server_.config.node_id; }
  /// The names under which the machine can be reached: the one that never changes, and its present address.
  std::vector<std::string> hosts() const { return name() == address() ? std::vector{name()} : std::vector{name(), address()}; }
  void set_node(sim::NodeId node) { node_ = node; }
  sim::NodeId node() const { return node_; }
  std::uint64_t starts() const { return incarnation_; }
  /// Clients are served; of a controller: it has started.
  bool serves() const { return ready_; }
  /// The process, if it is there to be looked at.
  Broker* broker() const { return broker_ != nullptr && state_.world.is_running(node_) ? broker_ : nullptr; }

 private:
  std::string address() const;
  Result<> format(Env& env);
  Result<> recover(Env& env);
  Result<> serve(Env& env, Event& stop);
  Result<> mount_second_disk(Env& env);
  std::string second_root() const;
  void judge_end(const Error& error);
  void replace_disk();

  // Constant after construction.
  RunState& state_;
  LogMonitor& monitor_;
  VoteMonitor& votes_;
  HistoryMonitor& histories_;
  const Server server_;
  sim::NodeId node_ = sim::no_node;
  // Volatile.
  bool formatted_ = false;
  bool recovers_at_start_ = false;
  bool held_ = false;
  std::uint64_t incarnation_ = 0;
  std::uint64_t moves_ = 0;
  bool second_failed_ = false;  // for the present process, even if the fault is over
  Time second_fails_until_{};
  std::uint64_t second_disks_lost_ = 0;
  Broker* broker_ = nullptr;  // while there is one
  bool opened_ = false;       // the present or last process has opened its disk
  bool ready_ = false;
  Event* stop_ = nullptr;  // of the present process
  Event* look_ = nullptr;  // of the present broker; set while a look is taken
  Duration restart_after_{};
  Duration offline_timeout_ = 500ms;  // with a log that is offline
  Time offline_since_ = no_deadline;
};

}  // namespace faultline::harness
