// A run executes one scenario with one seed, from empty disks to a verdict.
//
// - Set-up: the system starts, without faults.
// - Workload: clients work and faults are injected, for the scenario's duration.
// - Healing: faults end, and stopped nodes are restarted.
// - Settling: the system catches up, and the final reads are made.
// - Audit: an optional last test runs.
//
// A run is a pure function of the scenario and the seed: run it twice, and every byte is the same.
// The exception is a run with real servers (Scenario::real).
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/counter.h"
#include "checkers/linearizability/result.h"
#include "harness/faults/nemesis.h"
#include "harness/run/event_log.h"
#include "harness/run/result.h"
#include "harness/scenario/sampling.h"
#include "harness/system.h"
#include "sim/world.h"

namespace faultline::harness {

class Driver;

/// The options for observing a run. No listener changes the run.
struct RunOptions {
  bool keep_trace = false;  // If true, every event is kept for first_divergence().
  /// If true, the system calls of unmodified programs are events too. That changes the hash.
  bool traces_calls = false;
  /// Called when the nodes exist but none has run, so that an observer can tap the world
  /// (sim/network/tap.h). Both arguments last as long as the run.
  std::function<void(sim::World& world, Deployment& deployment)> on_built{};
  /// Receives the run's phase changes and the events that the system adds to its `EventLog`.
  EventListener on_event{};
  /// Called when the workload begins, `set_up_time` after the start of the run.
  std::function<void(Duration set_up_time)> on_begin{};
  /// Called when a fault of the sampled scenario has hit `node`.
  std::function<void(const FaultSpec& fault, const std::string& node)> on_injection{};
  /// Called when a node reaches a probe, between the start of the workload and the audit. `at`
  /// counts from the start of the workload.
  std::function<void(Duration at, const Probe& probe, const std::string& node)> on_probe{};
  /// Called ten times a second between the start of the workload and the audit.
  std::function<void(const Run& run, const Deployment& deployment)> on_tick{};
  /// The optional branches of the run. At the time of each, `on_branch_point` receives its index
  /// and returns whether to take it. RunResult::sampled lists the branches taken.
  /// harness/campaign/branching.h forks the process at these points.
  std::vector<Branch> branch_points{};
  std::function<bool(std::size_t index)> on_branch_point{};

  /// If set, this function is called in place of System::deploy().
  std::function<std::unique_ptr<Deployment>(Run& run)> deploy{};
  /// If set, this function chooses the steps while the run goes on (steps/driver.h).
  std::function<void(Driver& driver)> drive{};
  /// Called with true when a checker begins, and with false when it has ended. A checker has a
  /// limit of its own (Run::check_within_limit()), so a watchdog must leave it alone.
  std::function<void(bool is_checking)> on_checker{};
  /// Receives each single finding that is passed to Run::report().
  std::function<void(const checkers::Finding& finding)> on_finding{};
  /// Called in place of `on_tick` during a control run (control_run.h), for a watchdog.
  std::function<void()> on_control_tick{};
  /// A control run repeats these restarts, for which it has no cause of its own.
  std::vector<OperatorRestart> operator_restarts{};
};

/// Runs `scenario` under `seed`. Requires: problems_of(scenario) is empty.
RunResult run_scenario(const Scenario& scenario, std::uint64_t seed,
                       const RunOptions& options = {});

/// Makes the run twice, and describes the first event or system call that differs.
std::string first_difference_of(const Scenario& scenario, std::uint64_t seed);

/// Returns a copy of the scenario in which every loss of data is a failure. Its runs are the same,
/// event for event.
Scenario forbidding_loss(Scenario scenario);

/// Returns the network, disk and scheduling options for a scenario.
sim::Options world_options_of(const SampledScenario& sampled, const RunOptions& options);

/// A Deployment's view of its run.
class Run {
 public:
  /// Enables the scenario's known bugs for the lifetime of this object. Requires: `sampled` and
  /// `options` outlive this object.
  Run(sim::World& simulated, const SampledScenario& sampled, const RunOptions& options);

  sim::World& world;
  const Scenario& scenario;  // Already sampled.
  const std::uint64_t seed;
  Topology topology;  // Only the lists of nodes that steps name are added later.
  const EventLog events;
  RunResult result;

  /// Adds a machine whose host name is its name. A server starts at once, and any other node is
  /// down. The harness starts the clients of the topology with the workload.
  sim::NodeId add_node(const std::string& name, sim::Program program);
  /// Runs the world until `condition()`. Returns: whether it held before the deadline.
  bool wait_until(const std::function<bool()>& condition, Time deadline);
  bool is_running(const std::string& node) const { return world.is_running(nodes_.at(node)); }

  /// Returns whether the run is made for a report, which needs details that no check does.
  bool keeps_trace() const { return options_.keep_trace; }
  bool traces_calls() const { return options_.traces_calls; }
  /// Returns when the workload began, or the start of the run if the workload has not begun yet.
  Time began() const { return began_; }
  /// Returns the scenario's duration, or how long its episodes have taken. Requires: is_over().
  Duration workload_length() const { return workload_length_; }
  bool has_begun() const { return is_set_up_; }
  /// Converts a time on the world's clock to the time used in results.
  Time since_begin(Time at) const { return at - (began_ - Time{}); }
  /// Returns whether the workload phase has ended, in which case clients should finish.
  bool is_over() const { return is_over_; }
  /// Returns whether report() has got a finding that fails the run.
  bool has_failed() const;
  /// Returns the faults that are currently active, with one entry per affected node.
  std::vector<Nemesis::InForce> faults_in_force() const { return nemesis_->in_force(); }
  std::uint64_t faults_begun() const;
  /// Returns how often all faults have been ended, as they are after each episode.
  std::uint64_t healings() const { return nemesis_ ? nemesis_->healings() : 0; }
  /// If the seed has chosen which clients run, returns the scenario with all of them.
  const std::optional<Scenario>& with_all_clients() const { return sampled_.with_all_clients; }
  /// Schedules the faults that have this `turn`, with times relative to now.
  void begin_turn(std::int64_t turn) { nemesis_->schedule(world.now(), turn); }
  /// Releases the faults whose `when` names this one of Topology::actions.
  void announce(const std::string& action) { nemesis_->reached({action, ""}, "", -1); }
  /// Reports that `node` has reached one of Topology::probes.
  void reach(const Probe& probe, const std::string& node);
  /// Like heal(), but the faults of a later turn may still begin.
  void end_faults() { nemesis_->end_faults(); }
  /// Ends all faults now, and starts each node that is down.
  void heal() { nemesis_->heal(); }
  /// Injects no further fault, and ends the ticks. The run then has no meaningful verdict.
  void abandon() {
    nemesis_->cease();
    is_watched_ = false;
  }

  /// Returns whether something happened that no fault model allows, such as a restore of old
  /// backups. From then on data may be lost and service may stop. So report() ignores later
  /// findings, except those about histories and erasures.
  bool is_beyond_fault_model() const { return beyond_since() != no_deadline; }
  /// A deployment calls this when ordinary faults combine to exceed the fault model. Operator
  /// faults are detected automatically.
  void leave_fault_model() { left_fault_model_ = std::min(left_fault_model_, world.now()); }

  /// Reports that a built-in rule or a rule of the Catalog is broken. If called before check(), the
  /// finding gets the current time.
  void report(checkers::Finding finding);
  /// Reports all findings of a checker. The verdict, not the scenario, determines which are
  /// tolerated.
  void report(const checkers::Verdict& verdict);
  /// Holds back the finding of a failure that a fault of the server's disk may explain.
  void excuse(ExcusedFailure failure);
  /// Returns whether this is a control run, and the run that it tests had this restart.
  bool repeats(const OperatorRestart& restart) const {
    return std::ranges::contains(options_.operator_restarts, restart);
  }
  /// Records that the rules of `set` were applied to this many things. A set whose count stays 0 is
  /// shown as never exercised.
  /// Requires: `set` outlives the run.
  void count(const checkers::RuleSet& set, std::uint64_t things = 1);
  /// Returns `is_exempt`, and counts it if it is true. A monitor calls this wherever it leaves a
  /// rule off. `what` is a literal that names the things in the plural, and gives the reason.
  bool skips(bool is_exempt, std::string_view what) {
    if (is_exempt) ++skipped_[what];
    return is_exempt;
  }
  /// With buggify, begins some counters near their limits (base/counter.h). A deployment calls this
  /// before it creates a server, unless a client expects particular values.
  void begin_counters_near_limits();

  /// Puts the verdict on `result.client_history()` into `result.log`, which conclude() reports.
  /// A deployment calls this only if it needs the verdict. Requires: the history is complete.
  void check_history();
  /// Calls `check` with the limits for a search over this many operations. The limit counts steps,
  /// so a seed has the same verdict on every machine. A search that reaches it has no verdict.
  void check_within_limit(std::uint64_t operations,
                          const std::function<void(const linearizability::Options&)>& check) const;

  /// The times in which a test has sent a request that is known to make servers log an exception.
  std::vector<Range<Time>> provoked_mistakes;
  ThreadFaults thread_faults;  // The nodes that are programs add themselves.
  /// If set, add_node() leaves each server to this function, which runs it outside the world.
  std::function<sim::NodeId(const std::string& name, sim::Program program)> place_server;

  // --- the phases, for System::run() ---

  /// Returns whether the set-up succeeded. Requires: the world has all nodes of the topology.
  bool begin(Deployment& deployment);
  void work();
  /// Like work(), but the workload lasts until `perform_steps` returns.
  void work_in_steps(const std::function<void(Nemesis& nemesis)>& perform_steps);
  /// Runs the healing, settling and audit phases.
  void settle();
  /// Records the hash and the other metrics of the world. The world may be destroyed afterwards.
  void measure();
  RunResult conclude();

 private:
  /// The findings of one rule.
  struct Broken {
    std::vector<checkers::AnomalyCount> counts;
    std::vector<checkers::Finding> findings;
  };

  Time beyond_since() const {
    return std::min(left_fault_model_, nemesis_ ? nemesis_->operator_erred_at() : no_deadline);
  }
  bool is_waived(const checkers::Finding& finding) const;
  void add_sighting(checkers::Finding& finding) const;
  void begin_workload();
  void run_episodes();
  void tick();
  void reached(const Probe& probe, std::int32_t subject_id);
  void schedule_branches();
  void take(const Branch& branch);
  void measure_faults();
  void report_idle_faults();
  bool has_applied_no_rule() const;
  void report_history();
  void check_property_commands();

  // These members never change.
  const RunOptions& options_;
  const SampledScenario& sampled_;
  const ArmedBugs bugs_;
  const ProbeListener probes_;
  // These members change, and exist only in memory.
  Deployment* deployment_ = nullptr;
  std::map<std::string, sim::NodeId> nodes_;  // The nodes of the topology.
  std::optional<Nemesis> nemesis_;
  std::map<std::size_t, Broken> broken_;  // The findings, keyed by the rank of their rule.
  std::vector<std::pair<const checkers::RuleSet*, std::uint64_t>> counted_;
  std::map<std::string_view, std::uint64_t> skipped_;
  /// For each [[fault]] that has begun, by id: what it has missed if it has had no effect.
  std::map<std::string, std::string> begun_faults_;
  std::optional<CountersNearLimits> counters_;
  Time began_{};
  Duration workload_length_ = scenario.duration;
  Time settled_ = no_deadline;
  Time left_fault_model_ = no_deadline;
  bool is_watched_ = false;  // True from the start of the workload to the audit.
  bool is_set_up_ = false;
  bool is_over_ = false;
  bool has_checked_history_ = false;
};

}  // namespace faultline::harness
