// Instance: one node that runs the program, and does for it what an orchestrator such as Kubernetes does.
//
// The instance restarts a process that fails or is killed. A process that exits with status 0 by itself has finished. After
// SIGTERM the instance gives the process 30 s to end, and then kills it.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/programs/service_manager.h"
#include "harness/systems/kafka/programs/observation.h"
#include "harness/systems/kafka/programs/request_proxy.h"

namespace faultline::harness {

class Instance {
 public:
  /// Adds the node. If there can be no machine for it, `seen.failure` says why. Requires: the arguments outlive the world's run.
  Instance(Run& run, const Program& program, std::string name, Observation& seen);
  Instance(const Instance&) = delete;
  Instance& operator=(const Instance&) = delete;

  const std::string& name() const { return name_; }
  bool has_finished() const { return has_finished_; }
  bool delays_response() const { return proxy_ != nullptr && proxy_->delays_response(); }

  /// `stop`, and the faults of responses.
  void on_fault(const FaultSpec& fault);
  /// A fault is about to kill it.
  void before_kill();
  /// Kills it for good, at the end of the run.
  void remove();

 private:
  void keep_running(Env& env);
  Result<sim::process::Exit> run_once(Env& env);
  void on_line(Env& env, sim::process::Output output, std::string_view line);

  // Constant after construction.
  Run& run_;
  const Program& program_;
  const std::string name_;
  Observation& seen_;
  std::unique_ptr<sim::process::Machine> machine_;
  sim::NodeId node_ = sim::no_node;
  // Volatile.
  ProgramStart* start_ = nullptr;  // while a process runs
  RequestProxy* proxy_ = nullptr;  // likewise
  std::size_t start_number_ = 0;
  Duration restart_after_stop_{};
  ProgramLog log_;
  bool has_finished_ = false;
  bool is_removed_ = false;
};

/// "exited with status 1", "was killed".
std::string how_it_ended(const ProgramStart& start);

}  // namespace faultline::harness
