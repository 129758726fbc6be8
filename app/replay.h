// Replay makes one run of applications, and stops its world where a person wants to look. It is
// the simulator's half of `faultline debug`.
//
// A stop is a callback between two events, so it changes nothing. Only run_for() and start_shell()
// do. All times count from the start of the workload.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "app/run/applications.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// A request that has received its response, a printed line, a fault, or a start or an exit.
struct ReplayEvent {
  Duration at{};
  std::string node;  // Empty if no single node is concerned.
  std::string text;  // It continues a sentence that begins with the node.
};

class Replay {
 public:
  struct Listener {
    /// Called outside of any fiber. The world stands still until it returns.
    std::function<void()> on_stop;
    std::function<void()> on_tick;  // Called ten times in a simulated second.
  };

  /// Requires: prepare_applications() has succeeded for the scenario.
  Replay(const Scenario& scenario, std::uint64_t seed, Listener listener);

  /// Makes the run. Its first stop is at the start of the workload, and its last one is before the
  /// programs are removed. Returns: nothing after cancel().
  std::optional<RunResult> run();

  // --- These choose the next stop. Each replaces the earlier choice. ---

  void stop_before(Duration time);
  /// Stops once events() has that many entries.
  void stop_after(std::size_t event_count);
  void stop_at_end() { choose({}); }

  /// Adds a stop at the current instant. It can be called in a fiber.
  void interrupt();

  // --- Call the others during a stop. ---

  Duration now() const;
  bool has_reached_choice() const;
  bool is_at_end() const { return is_at_end_; }
  const std::vector<ReplayEvent>& events() const { return events_; }
  /// Returns nullptr if no application has that instance.
  const ProgramNode* instance(const std::string& name) const;
  bool is_running(const ProgramNode& node) const { return run_->world.is_running(node.id()); }

  /// Runs the world without leaving the stop.
  void run_for(Duration time) { run_->world.run_for(time); }
  /// Freezes all nodes but the servers for good, and starts `command` on the machine of `node`.
  /// Call run_shell() until it returns the exit.
  void start_shell(const ProgramNode& node, sim::process::Command command);
  std::optional<Result<sim::process::Exit>> run_shell(Duration time);
  void kill_shell();
  /// Returns whether a shell has run, after which the replay cannot go on.
  bool is_frozen() const { return shells_ > 0; }
  /// Ends the run without a verdict, as soon as the stop is over.
  void cancel();

 private:
  struct Choice {
    std::optional<Duration> time{};
    std::optional<std::size_t> event_count{};
  };
  /// The requests of one log that have not been looked at, or have had no response yet.
  struct Requests {
    std::size_t next = 0;
    std::vector<std::size_t> open;
  };

  RunOptions listeners();
  void choose(Choice choice);
  void stop();
  void add_event(std::string node, std::string text);
  void add_finished_requests();
  void freeze_programs();

  const SampledScenario sampled_;
  const Listener listener_;
  Run* run_ = nullptr;
  Applications* applications_ = nullptr;

  Choice choice_;
  std::vector<ReplayEvent> events_;
  std::map<const void*, Requests> requests_;  // The key is the log.
  bool has_begun_ = false;
  bool is_stopped_ = false;
  bool is_at_end_ = false;
  bool is_cancelled_ = false;

  std::size_t shells_ = 0;
  sim::NodeId shell_ = sim::no_node;
  std::vector<sim::NodeId> frozen_;
  std::optional<Result<sim::process::Exit>> shell_exit_;
};

}  // namespace faultline::harness
