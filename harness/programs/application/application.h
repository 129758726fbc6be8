// Application manages one application under test during a run. It owns the program's instances, and
// the nodes that write its input and read its output.
//
// application.cc implements the phases. application_done.cc gathers the inputs for the decisions in
// completion.h.
#pragma once

#include <list>
#include "harness/programs/application/completion.h"
#include "harness/programs/application/dependencies/application_network.h"
#include "harness/programs/application/findings/diagnosis.h"
#include "harness/programs/application/kafka/cluster_health.h"
#include "harness/programs/application/progress.h"
#include "harness/programs/application/records/input.h"

namespace faultline::harness {

class Application;

/// The state that all applications of a run share.
struct ApplicationContext {
  Run& run;
  Dependencies& dependencies;
  ClusterHealth& health;
  std::list<Application>& all;
  bool is_baseline = false;
  /// Returns true if some program cannot be run, so the run has no verdict.
  std::function<bool()> has_failed;
  std::function<void()> update_excuses;  // Brings Observation::excuses up to date.
  std::set<std::size_t> unconfirmed{};   // The input requests that have not succeeded.
  NetworkState network{};
};

class Application {
 public:
  /// Adds the nodes. `baseline` is nullptr in the first run without faults. Requires: the arguments
  /// outlive the world's run.
  Application(ApplicationContext& context, const Program& program, std::vector<InputRecord> input,
              Observation& seen, const Observation* baseline);
  Application(const Application&) = delete;
  Application& operator=(const Application&) = delete;

  // The phases, in order. All except heal() may advance the simulation.
  void prepare();
  void heal();
  void settle();
  void remove();
  void read_to_end();

  /// Must be called ten times a second. `can_serve` says whether the brokers and the servers could
  /// serve the program.
  void tick(bool can_serve);
  /// Injects a `stop`, a `wipe` or a program-specific fault. Returns false if `node` is not one of
  /// this application's instances.
  bool on_fault(const FaultSpec& fault, const std::string& node);

  bool delays_message() const;
  bool is_fault_under_way() const;
  /// Returns the reason why the program cannot be run or simulated, if there is any.
  std::optional<Error> failure() const;
  /// Requires: there is a baseline, and the phases are over.
  ProgramEvidence evidence() const;

 private:
  Time now() const { return run_.world.now(); }
  void check(const Result<>& done);

  void add_instance(const std::string& name);
  Result<sim::process::Exit> run_process(Env& env, const std::string& node,
                                         const ProgramHooks::RunProcess& run);
  void on_line(const ProgramNode& node, sim::process::Output output, std::string_view line);
  void take_assertions(const ProgramNode& node);
  void hide_names(const ProgramNode& node, Duration length);

  void feed(Env& env);
  void take_input(const std::string& channel, FedRecord record, const Application* fed);
  void read_topics(Env& env);
  /// Runs the output queries and commands once, advancing the simulation until they finish. Returns
  /// whether their rows have changed.
  bool read_rows_once();
  bool read_all_rows(Env& env);

  // application_done.cc
  bool has_finished() const;
  bool is_output_read() const;
  bool is_lasting_producer() const;
  bool has_work_left() const;
  bool has_left_input_behind() const;
  bool has_work();
  bool has_all_output();
  Time last_activity() const;
  bool may_hold_records();
  ProgramStatus program_status();
  bool crashes_again_and_again() const;
  void poll_rows();
  Completion await_completion();
  Completion watch_lasting_producer();

  // These members never change.
  ApplicationContext& context_;
  Run& run_;
  const Program& program_;
  const std::vector<InputRecord> input_;
  const bool has_input_;
  const bool is_first_;  // The input of a later application ends when the earlier ones are done.
  Observation& seen_;
  const Observation* const baseline_;
  WaitLimits limits_;
  std::vector<std::string> topics_;       // The outputs that are read continuously.
  std::vector<std::string> row_outputs_;  // The outputs that are read from time to time.
  sim::NodeId feeder_ = sim::no_node;
  sim::NodeId topic_reader_ = sim::no_node;
  sim::NodeId row_reader_ = sim::no_node;

  // These members change, and exist only in memory.
  ProgressMonitor progress_;
  std::deque<ProgramNode> instances_;
  /// This map and the next are keyed by instance.
  std::map<std::string, std::weak_ptr<ApplicationNetwork>> networks_;
  std::map<std::string, Time> names_hidden_until_;
  bool is_fed_ = false;
  Time output_complete_at_{};
  bool was_read_at_removal_ = false;
  Time rows_read_at_{};
  Duration rows_interval_{};
  std::optional<bool> have_rows_changed_;  // Empty while a read is in progress.
  Time healed_at_{};
  Time settled_at_{};
  Time last_progress_{};  // The time of the last progress before settled_at_.
  std::vector<std::size_t> state_compared_;
  bool had_all_output_ = false;
  std::size_t exchanges_examined_ = 0;
  bool may_hold_records_ = true;
  bool has_consumed_input_ = false;
  Completion completion_ = Completion::working;
};

}  // namespace faultline::harness
