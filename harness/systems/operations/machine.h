// Machine is a simulated host with a service manager. Like systemd, the manager starts its unit
// again whenever the process exits, until the operator stops the unit.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "harness/run/run.h"
#include "harness/systems/quorum/durability_monitor.h"
#include "harness/systems/quorum/erasure_monitor.h"
#include "runtime/sync.h"

namespace faultline::harness::operations {

/// One process of a unit. The unit calls `on_opened` when the server has accepted its directory,
/// and `on_ready` as a server would notify its service manager.
struct Process {
  Env& env;
  Event& stop;
  sim::NodeId node;
  std::function<void(quorum::Node&)> on_opened;
  std::function<void()> on_ready;
};
using Unit = std::function<Result<>(const Process& process)>;

class Machine {
 public:
  /// Adds the node "machine-`number`" to the world. `run` outlives this object.
  Machine(Run& run, std::size_t number);
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  static std::string name_of(std::size_t number) { return "machine-" + std::to_string(number); }
  const std::string& address() const { return address_; }
  sim::NodeId node() const { return node_; }
  bool is_running() const { return run_.world.is_running(node_); }
  bool is_ready() const { return is_running() && is_ready_; }
  /// Returns whether a process has accepted the data directory since start().
  bool has_opened() const { return has_opened_; }

  // None of these functions suspends. The process starts or ends a moment later.

  void start(Unit unit);
  /// Sends SIGTERM, or SIGKILL if the process has not ended after the manager's timeout.
  void stop();
  void kill();
  void lose_power();

 private:
  void run_unit(Env& env);

  // These members never change.
  Run& run_;
  const std::string address_;
  const sim::NodeId node_;

  DurabilityMonitor durability_{
      run_, node_, [this](checkers::Finding finding) { run_.report(std::move(finding)); }};

  /// The running process shares its unit, because the operator may replace the unit meanwhile.
  std::shared_ptr<Unit> unit_;
  Event* stop_ = nullptr;  // The stop event of the running process.
  bool is_ready_ = false;
  bool has_opened_ = false;
  std::uint64_t starts_ = 0;
};

/// All machines of a run. A machine is never removed, so references stay valid.
class Machines {
 public:
  Machines(Run& run, ErasureMonitor& erasures) : run_(run), erasures_(erasures) {}

  /// Adds a machine with an empty disk.
  Machine& add();
  /// Sets how DNS behaves for all present and future machines.
  void set_dns(const sim::DnsOptions& options);

 private:
  Run& run_;
  ErasureMonitor& erasures_;
  std::deque<Machine> machines_;
  sim::DnsOptions dns_;
};

}  // namespace faultline::harness::operations
