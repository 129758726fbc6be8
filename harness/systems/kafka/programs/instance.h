// Instance: one node that runs the program, and does for it what an orchestrator such as Kubernetes does.
//
// The instance restarts a process that fails or is killed. A process that exits with status 0 by itself has finished,
// unless it has left work undone. After SIGTERM the instance gives the process 30 s to end, and then kills it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/programs/passed_environment.h"
#include "harness/programs/service_manager.h"
#include "harness/systems/kafka/programs/observation.h"
#include "harness/systems/kafka/programs/wire/request_proxy.h"

namespace faultline::harness {

/// What all instances of a run share.
struct InstanceContext {
  Observation& seen;
  std::function<bool()> has_work_left;  // asked when a process exits with status 0
  std::vector<LastingFault> lasting_faults{};
};

class Instance {
 public:
  /// Adds the node. If there can be no machine for it, `seen.failure` says why. Requires: the arguments outlive the world's run.
  Instance(Run& run, const Program& program, std::string name, InstanceContext& context);
  Instance(const Instance&) = delete;
  Instance& operator=(const Instance&) = delete;

  const std::string& name() const { return name_; }
  bool has_finished() const { return has_finished_; }
  bool delays_message() const { return proxy_ != nullptr && proxy_->delays_message(); }
  /// Whether the process has got SIGTERM, and has not ended yet.
  bool is_terminating() const { return start_ != nullptr && start_->terminated; }
  /// Whether a fault has ended the process, and the next one is not due yet.
  bool is_kept_down() const;

  /// `stop`, `wipe`, and the faults of programs.
  void on_fault(const FaultSpec& fault);
  /// The faults are over.
  void heal();
  /// A fault is about to kill it.
  void before_kill();
  /// Kills it for good, at the end of the run.
  void remove();

 private:
  void keep_running(Env& env);
  Result<sim::process::Exit> run_once(Env& env);
  void terminate(const FaultSpec& fault);
  void hide_names(Duration length);
  void check(const Result<>& done);
  void on_line(Env& env, sim::process::Output output, std::string_view printed);

  // Constant after construction.
  Run& run_;
  const Program& program_;
  const std::string name_;
  PassedEnvironment passed_;
  InstanceContext& context_;
  Observation& seen_;
  std::unique_ptr<sim::process::Machine> machine_;
  sim::NodeId node_ = sim::no_node;
  // Volatile.
  ProgramStart* start_ = nullptr;  // while a process runs
  RequestProxy* proxy_ = nullptr;  // likewise
  std::size_t start_number_ = 0;
  Duration restart_after_stop_{};
  std::optional<Time> names_hidden_until_;
  ProgramLog log_;
  bool is_stopped_ = false;  // between its end after SIGTERM and its next start
  bool has_finished_ = false;
  bool is_removed_ = false;
};

/// "exited with status 1", "was killed".
std::string how_it_ended(const ProgramStart& start);

}  // namespace faultline::harness
