// TurnDriver runs the turns of a batch (trace/turn.h). It tells the feeder when to write, arms the
// faults of each turn, and waits until the program has caught up.
#pragma once

#include "app/run/output_reader.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

struct TurnHooks {
  std::function<void()> update_trace;
  std::function<bool()> has_failed;
  /// Returns whether nothing is left of an earlier fault in the brokers and the servers.
  std::function<bool()> has_recovered;
};

class TurnDriver {
 public:
  using View = TraceView<RunTrace, ProgressTrace, WireTrace, ProblemTrace, const AppTrace>;

  /// Requires: the arguments outlive this object.
  TurnDriver(ApplicationContext& context, const Expectation& expectation, View trace,
             Instances& instances, OutputReader& output, TurnHooks hooks)
      : context_(context),
        expectation_(expectation),
        trace_(trace),
        instances_(instances),
        output_(output),
        hooks_(std::move(hooks)) {}

  /// Fills in RunTrace::turns, and lets the feeder write all input. Advances the simulation by at
  /// most the scenario's duration.
  void drive();
  /// Implements FeederHooks::next_step.
  Result<InputStep> next_step();

 private:
  using Faults = std::vector<const FaultSpec*>;

  Time now() const { return context_.run.world.now(); }
  bool wait_until(const std::function<bool()>& condition, Duration limit);
  void pause_until(Time time);
  void feed(std::size_t end, bool is_burst);
  bool has_consumed();

  TurnTrace take_turn(std::size_t number, const Faults& faults);
  void await_commit_timer();
  bool await_hit(const Faults& faults, std::uint64_t begun_before);
  bool has_applied(const Faults& faults) const;
  bool outlast(const Faults& faults, const TurnInput& input);
  bool await_catch_up(std::size_t number, TurnTrace& turn);

  // These members never change.
  ApplicationContext& context_;
  const Expectation& expectation_;
  View trace_;
  Instances& instances_;
  OutputReader& output_;
  const TurnHooks hooks_;

  // These members change, and exist only in memory.
  std::deque<InputStep> steps_;  // The feeder has not begun these yet.
  Condition has_step_;
  bool is_feeder_idle_ = false;
};

}  // namespace faultline::harness
