// ProgramNode: a node of a run whose process is an unmodified program. It runs servers, clients and
// applications alike.
//
// It acts as a service manager does (service_manager.h). It restarts a process that fails, and
// knows when a server is ready. A client that exits with status 0 by itself has finished.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "harness/programs/failure_watch.h"
#include "harness/programs/program_spec.h"
#include "harness/programs/service_manager.h"
#include "harness/run/restart_plan.h"

namespace faultline::harness {

/// Returns the machine options for the node `name`, with all templates expanded. The node's disk is
/// its data directory. `hosts` lists the host names that the program can resolve, including `name`.
/// Requires: check_program() has accepted `program`.
sim::process::MachineOptions machine_options(const ProgramSpec& program, const std::string& name,
                                             const NodeNames& hosts, const TemplateNames& names);

/// Returns the IP address of a server, by its index in the topology. Programs know each other by
/// these addresses, and may give them to our own clients.
std::string address_text(std::size_t host);

/// Returns the event's text for an action of a program that has ended.
std::string action_outcome(const std::string& action, const sim::process::Exit& exit);

class ProgramNode;

/// Hooks with which the owner of a node can change its behaviour.
struct ProgramHooks {
  using Machine = sim::process::Machine;
  using RunProcess = std::function<Result<sim::process::Exit>(Env& env)>;

  std::function<Result<std::unique_ptr<Machine>>(sim::process::MachineOptions)> make_machine =
      Machine::supervised;
  /// Wraps each execution of the process. The hook must call `run` once, and may pass it a
  /// different network.
  std::function<Result<sim::process::Exit>(Env& env, const RunProcess& run)> around_process{};
  /// Called for each printed line. If it returns true, the line is consumed and is not logged.
  std::function<bool(const ProgramNode& node, sim::process::Output output, std::string_view line)>
      take_line{};
  /// If this returns true, a client that has exited with status 0 is started again.
  std::function<bool()> has_work_left{};
  std::deque<ProgramStart>* starts = nullptr;  // Several nodes can add their starts to one list.
  const sim::DiskImage* disk = nullptr;        // The node begins with these files.
  std::vector<Subject> subjects{};             // The subjects of all the node's events.
  bool is_under_test = true;                   // If so, a server that ends by itself is a finding.
  bool is_spare = false;  // If so, the client counts as finished until start_spare() is called.
};

class ProgramNode {
 public:
  /// Adds the node to the run, under the machine's own host name. Requires: `program` outlives this
  /// object.
  ProgramNode(Run& run, const ProgramSpec& program, sim::process::MachineOptions options,
              ProgramHooks hooks = {});
  ProgramNode(const ProgramNode&) = delete;
  ProgramNode& operator=(const ProgramNode&) = delete;

  const std::string& name() const { return name_; }
  const ProgramSpec& program() const { return program_; }
  sim::NodeId id() const { return id_; }
  /// Returns: nullptr if the machine cannot be created. error() then says why.
  sim::process::Machine* machine() const { return machine_.get(); }
  sim::process::MachineNotes notes() const {
    return machine_ ? machine_->notes() : sim::process::MachineNotes();
  }

  std::uint64_t starts() const { return start_count_; }
  /// Returns the running or the last start, which lives as long as the node. Requires: starts() >
  /// 0.
  const ProgramStart& last_start() const { return *start_; }
  /// Returns how often the program has exited by itself. The exit of a finished client does not
  /// count.
  std::uint64_t failures() const { return failures_; }
  /// Returns whether it has exited by itself, and has not been ready since.
  bool has_failed_since_ready() const { return failed_start_ != nullptr; }
  bool is_ready() const { return state_ == State::ready && run_.world.is_running(id_); }
  /// The process has received SIGTERM, and has not ended yet.
  bool is_stopping() const { return state_ == State::stopping; }
  /// Returns whether a client has exited with status 0, or has ended after finish().
  bool has_finished() const { return state_ == State::finished; }
  /// Returns whether a fault has ended the process and the restart is not due yet.
  bool is_kept_down() const { return !has_finished() && !run_.world.is_running(id_); }

  /// Returns whether the node's files were damaged, or changed behind the server's back.
  bool is_damaged() const;
  /// Returns whether a server that is not ready has met that damage in its attempt to start. It may
  /// then rightly refuse to.
  bool is_down_for_damage() const;
  /// Returns whether the running process may have seen damage, or an error of its disk.
  bool has_met_disk_fault() const;
  /// Notes a change of the files that the simulated disk does not know as a fault.
  void mark_damaged() { ++marked_damages_; }
  bool has_script_waiting() const { return !scripts_.empty(); }

  /// Returns the reason why the program cannot be run or simulated at all. Such a program is not
  /// restarted.
  const std::optional<Error>& error() const { return error_; }
  /// Returns: "nats-0 has exited with status 1. Its last lines were: ...", or a message that the
  /// program is not ready.
  std::string failure_reason() const;
  /// Returns what tells one kind of a server's crash from another: the words of its exception or
  /// fatal line, without numbers and paths. It is empty unless the server has crashed since it was
  /// last ready.
  std::string kind_of_crash() const { return has_failed_since_ready() ? kind_of_crash_ : ""; }

  /// Reports the mistakes in the log of a server under test.
  void conclude() { watch_.conclude(); }

  bool is_unused_spare() const { return hooks_.is_spare && has_finished() && starts() == 0; }
  /// Requires: is_unused_spare().
  void start_spare();
  /// Sends SIGTERM. Once the program has ended, it is restarted after `restart_after`.
  void stop(Duration restart_after);
  /// Runs a shell script on the node's files before its next start. `name` is for events.
  void run_before_start(std::string name, std::string script);
  /// Sends SIGTERM, and does not start the program again.
  void finish();
  /// Kills the program permanently, at the end of the run. Its last `ProgramStart` is not marked as
  /// ended.
  void remove();
  /// Sends SIGTERM before remove(), so that the program can write files such as its coverage. Its
  /// exit is not recorded, and it is not restarted.
  void begin_removal();

 private:
  enum class State : std::uint8_t { down, starting, ready, stopping, finished, removed };

  void make_machine();
  bool has_refused_root() const;
  std::uint64_t damages() const;
  void keep_running(Env& env);
  Result<sim::process::Exit> run_once(Env& env);
  Result<sim::process::Exit> run_process(Env& env);
  std::string last_words() const;
  std::string named_cause() const;
  std::string words_of_exit() const;
  void await_readiness(Env& env);
  FailureWatch::Moment moment(const Env& env) const;
  void on_exit(const Env& env, const sim::process::Exit& exit);
  bool is_new_warning(const std::string& line);
  void on_line(Env& env, sim::process::Output output, std::string_view printed);

  // These members never change.
  Run& run_;
  const ProgramSpec& program_;
  const ProgramHooks hooks_;
  const std::string name_;
  const bool is_server_;
  sim::NodeId id_ = sim::no_node;

  // These members change, and exist only in memory.
  sim::process::MachineOptions options_;
  std::unique_ptr<sim::process::Machine> machine_;
  std::optional<Error> error_;
  State state_ = State::down;
  std::deque<ProgramStart> own_starts_;
  ProgramStart* start_ = nullptr;               // The last start.
  const ProgramStart* failed_start_ = nullptr;  // The last start that failed, until one is ready.
  std::uint64_t start_count_ = 0;
  std::uint64_t failures_ = 0;
  ProgramLog log_;
  FailureWatch watch_{run_, name_, [this] { return notes().met_disk_faults; },
                      [this] { return damages(); }};
  std::set<std::string> usual_warnings_;  // The constant words of those before the first fault.
  std::string kind_of_crash_;
  std::string last_end_;    // For example "exited with status 1".
  std::string fatal_line_;  // The last fatal line that the current process printed.
  std::deque<std::pair<std::string, std::string>> scripts_;  // See run_before_start().
  RestartPlan restart_after_stop_;
  const ProgramStart* ready_start_ = nullptr;  // The last start that became ready.
  bool is_last_exit_excused_ = false;
  std::uint64_t marked_damages_ = 0;
  bool awaits_line_ = false;
  bool has_reported_exit_ = false;
  bool is_last_start_ = false;
};

}  // namespace faultline::harness
