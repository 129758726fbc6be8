// Hosts one process of a run's cluster on a simulated node. The host formats the disk, starts the
// process whenever the node starts, shows it to the monitors, and acts as the operator who
// restarts a stopped process.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/node/broker.h"
#include "harness/run/restart_plan.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline::harness {

class WatchedCluster;

class BrokerHost {
 public:
  BrokerHost(BrokerState& state, WatchedCluster& watched, Server server)
      : state_(state), watched_(watched), server_(std::move(server)) {}
  BrokerHost(const BrokerHost&) = delete;
  BrokerHost& operator=(const BrokerHost&) = delete;

  /// Runs the node's program.
  void run(Env& env);
  /// Called many times a second. Restarts a broker that could not open a log, as an operator
  /// would have to. The timeout before a restart grows, because the problem may be permanent.
  void tick();
  /// Asks the broker to stop gracefully. Once it has stopped, the operator waits for
  /// `restart_after` and starts it again.
  void stop(Duration restart_after);

  /// Asks the process for Monitor::read_at_rest(). Call it when nothing is in flight.
  void check_at_rest();
  bool is_checking() const { return look_ != nullptr && look_->is_set(); }

  /// Until release(), the process exits as soon as it starts. The machine stays up and refuses
  /// connections.
  void hold() { held_ = true; }
  void release() { held_ = false; }
  /// Returns whether the broker waits for add_broker, in the same way.
  bool is_absent() const;

  /// Makes the second data directory fail for the duration `lasts`, or until heal(). The operator
  /// then restarts the broker, with an empty replacement disk if `is_lost`.
  void fail_directory(Duration lasts, bool is_lost);
  void heal() { second_fails_until_ = {}; }
  /// Whether the broker runs with a directory that has failed, even if it has not noticed yet.
  bool lacks_directory() const;
  /// Returns the folder of the second data directory on the node's disk.
  std::string second_root() const;
  /// Returns that folder as of the last start. A fault may have replaced the disk since.
  const std::string& mounted_root() const { return mounted_root_; }
  /// Returns whether requests for this path fail before they reach the node's disk.
  bool is_unplugged(std::string_view path) const;

  /// Before the next start, the operator runs `faultline format` with the original arguments, or
  /// `faultline recover`.
  void format_at_start() { formatted_ = false; }
  void recover_at_start() { recovers_at_start_ = true; }

  /// Gives the machine a new address from its next start. The broker advertises that address.
  void move();

  const std::string& name() const { return server_.name; }
  std::int32_t node_id() const { return server_.config.node_id; }
  /// Returns the machine's host names: its permanent name and its current address.
  std::vector<std::string> hosts() const {
    return name() == address() ? std::vector{name()} : std::vector{name(), address()};
  }
  void set_node(sim::NodeId node);
  sim::NodeId node() const { return node_; }
  std::uint64_t starts() const { return incarnation_; }
  /// Returns whether the broker serves clients. For a controller, returns whether it has started.
  bool serves() const { return ready_; }
  /// Returns the running process, or nullptr if there is none to inspect.
  Broker* broker() const {
    return broker_ != nullptr && state_.world.is_running(node_) ? broker_ : nullptr;
  }

 private:
  std::string address() const;
  Result<> format(Env& env);
  Result<> recover(Env& env);
  Result<> serve(Env& env, Event& stop);
  Result<> mount_second_disk(Env& env);
  void check_end(const Error& error);
  void replace_disk();

  // These members never change.
  BrokerState& state_;
  WatchedCluster& watched_;
  const Server server_;
  sim::NodeId node_ = sim::no_node;
  // These members change, and exist only in memory.
  bool formatted_ = false;
  bool recovers_at_start_ = false;
  bool held_ = false;
  std::uint64_t incarnation_ = 0;
  std::uint64_t moves_ = 0;
  bool second_failed_ = false;  // Stays true for the current process even after the fault is over.
  Time second_fails_until_{};
  std::uint64_t second_disks_lost_ = 0;
  std::string mounted_root_;
  Broker* broker_ = nullptr;  // Null while no broker exists.
  bool opened_ = false;       // Whether the current or most recent process has opened its disk.
  bool ready_ = false;
  Event* stop_ = nullptr;  // The stop event of the current process.
  /// The event that triggers a check of the current broker. It stays set until the check ends.
  Event* look_ = nullptr;
  RestartPlan restart_;
  /// How long a log may stay offline before the broker is restarted.
  Duration offline_timeout_ = 500ms;
  Time offline_since_ = no_deadline;
};

/// The index of a host is the number of its node.
using Hosts = std::vector<std::unique_ptr<BrokerHost>>;

}  // namespace faultline::harness
