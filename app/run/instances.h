// Instances runs the processes of one application, and records what they print and assert.
#pragma once

#include "app/run/application_network.h"
#include "app/trace/expectation.h"
#include "app/trace/kept_files.h"
#include "app/trace/trace_view.h"
#include "harness/programs/late_threads.h"
#include "harness/programs/program_node.h"

namespace faultline::harness {

/// Lets a replay add code to the applications' processes, and read what that code prints.
struct InstanceHooks {
  std::function<void(sim::process::MachineOptions& options)> prepare{};
  /// If this returns true, the line is neither output nor logged.
  std::function<bool(const ProgramNode& node, std::string_view line)> take_line{};
};

/// What all applications of a run share.
struct ApplicationContext {
  Run& run;
  Dependencies& dependencies;
  Interception interception;
  InstanceHooks hooks{};
  bool varies_start = false;  // See RunSetting for this member and the next.
  std::function<void(const AppTrace&, std::string_view)> on_line{};
  /// Called before the harness itself writes input or reads output.
  std::function<void()> on_own_request = [] {};
  /// The number of faults that the program has caught up with, while a batch waits for its next.
  std::uint64_t faults_overcome = 0;
  std::shared_ptr<SystemTrace> system = std::make_shared<SystemTrace>();
};

class Instances {
 public:
  /// The processes print output, and their connections and files are watched.
  using View =
      TraceView<ProcessTrace, OutputTrace, WireTrace, FileTrace, ProblemTrace, const AppTrace>;

  /// Adds the nodes. A consumer that exits with status 0 is started again if `has_work_left`
  /// returns true. Requires: the arguments outlive the world's run.
  Instances(ApplicationContext& context, const Expectation& expectation, View trace,
            const std::vector<std::unique_ptr<BrokerClient>>& brokers,
            std::function<bool()> has_work_left);
  Instances(const Instances&) = delete;
  Instances& operator=(const Instances&) = delete;

  /// There are none if the program cannot be started.
  const std::deque<ProgramNode>& nodes() const { return nodes_; }
  bool have_finished() const;
  bool is_any_kept_down() const;
  bool is_any_stopping() const;
  bool delays_message() const;
  /// Returns the reason why the program cannot be run or simulated, if there is any.
  std::optional<Error> failure() const;

  /// Injects a `stop`, a `wipe` or a program-specific fault. Returns false if `node` is not one of
  /// these instances.
  bool on_fault(const FaultSpec& fault, const std::string& node);
  void heal();
  /// Kills the processes for good.
  void remove();
  /// Sends SIGTERM before remove(). What the processes print or assert from now on does not count.
  void begin_removal();
  bool is_any_running() const;
  /// Copies the files to a folder for each instance.
  void keep(const KeptFiles& kept) const;

  bool has_request_in_flight(Duration unknown_for) const;
  /// Returns whether a process has given up a request during a skip, since the last call.
  bool take_abandoned_request();
  void skip_time(Duration step);
  bool awaits_server() const;
  void hold_timers(bool is_on);
  /// See Interceptor::forget_faults().
  void forget_faults();

 private:
  Time now() const { return context_.run.world.now(); }
  void check(const Result<>& done);
  std::vector<Interceptor*> interceptors() const;

  void add(const std::string& name, const std::function<bool()>& has_work_left);
  Result<sim::process::Exit> run_process(Env& env, const std::string& node,
                                         const ProgramHooks::RunProcess& run);
  void on_line(const ProgramNode& node, sim::process::Output output, std::string_view line);
  void note_error(std::string_view line);
  void take_assertions(const ProgramNode& node);
  void add_instance(const FaultSpec& fault);
  void follow_short_lived(const std::string& name, const Probe& probe);
  void hide_names(const ProgramNode& node, const FaultSpec& fault);

  ApplicationContext& context_;
  const Expectation& expectation_;
  const Program& program_ = expectation_.program;
  View trace_;
  const std::vector<std::unique_ptr<BrokerClient>>& brokers_;

  std::deque<ProgramNode> nodes_;
  std::deque<LateThreads> late_threads_;
  bool is_removed_ = false;
  std::set<std::string> short_lived_;  // See short_lived_form.
  /// This map and the next are keyed by instance.
  std::map<std::string, std::weak_ptr<ApplicationNetwork>> networks_;
  std::map<std::string, Time> names_hidden_until_;
};

}  // namespace faultline::harness
