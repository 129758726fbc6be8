// ProgramNode: a node of a run whose process is an unmodified program, with the node's disk as its data directory.
//
// It acts as a service manager does (service_manager.h), and knows when a server is ready.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/programs/program_spec.h"
#include "harness/programs/service_manager.h"

namespace faultline::harness {

class ProgramNode {
 public:
  /// Gets each line first. Returns: whether it has taken the line, which then is no log line.
  using TakeLine = std::function<bool(const ProgramNode& node, sim::process::Output output, std::string_view line)>;

  /// Adds the node to the run. `hosts`: all that the program can resolve, with `name` among them.
  /// Requires: check_program() has accepted `program`, which outlives this.
  ProgramNode(Run& run, const ProgramSpec& program, std::string name, const NodeNames& hosts, const TemplateNames& names,
              TakeLine take_line = {});
  ProgramNode(const ProgramNode&) = delete;
  ProgramNode& operator=(const ProgramNode&) = delete;

  const std::string& name() const { return name_; }
  const ProgramSpec& program() const { return program_; }
  sim::NodeId id() const { return id_; }
  std::uint64_t starts() const { return starts_; }
  bool is_ready() const { return is_ready_ && run_.world.is_running(id_); }
  /// How often the program has ended by itself, unless it was a client that had finished.
  std::uint64_t failures() const { return failures_; }
  sim::process::MachineNotes notes() const { return machine_ ? machine_->notes() : sim::process::MachineNotes(); }
  /// A client has exited with status 0, or after finish().
  bool has_finished() const { return has_finished_; }
  /// Why the program cannot be run or simulated at all. It is not started again then.
  const std::optional<Error>& error() const { return error_; }
  /// "nats-0 has exited with status 1. Its last lines were: ...", or that it is not ready.
  std::string trouble() const;

  /// SIGTERM. The program starts again so long after it has ended.
  void stop(Duration restart_after);
  /// SIGTERM for a client, which is not started again.
  void finish();

 private:
  void make_machine();
  bool has_refused_root() const;
  void keep_running(Env& env);
  Result<sim::process::Exit> run_once(Env& env);
  void report_failure();
  void on_line(Env& env, sim::process::Output output, std::string_view line);

  // Constant after construction.
  Run& run_;
  const ProgramSpec& program_;
  const std::string name_;
  const bool is_server_;
  const TakeLine take_line_;
  sim::NodeId id_ = sim::no_node;
  // Volatile.
  sim::process::MachineOptions options_;
  std::unique_ptr<sim::process::Machine> machine_;
  std::optional<Error> error_;
  std::uint64_t starts_ = 0;
  std::uint64_t failures_ = 0;
  ProgramLog log_;
  std::string last_end_;                // "exited with status 1"
  std::string fatal_line_;              // the last such line of the present process
  std::deque<std::string> last_lines_;  // of all starts
  std::optional<Duration> stopped_;     // the present process has got SIGTERM: the delay of the next one
  bool has_process_ = false;
  bool awaits_line_ = false;
  bool is_ready_ = false;
  bool was_ready_ = false;  // at any time
  bool is_to_finish_ = false;
  bool has_finished_ = false;
};

}  // namespace faultline::harness
