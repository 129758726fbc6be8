// Writes an application's input at the times given by trace/input_schedule.h. No fault targets the
// feeder.
#pragma once

#include <functional>
#include <span>
#include "app/io/input.h"
#include "app/trace/trace_view.h"
#include "harness/run/run.h"

namespace faultline::harness {

struct FeederHooks {
  /// Called once the input that must precede the program's start is written.
  std::function<void()> on_prepared;
  /// Returns when the input may begin. Suspends.
  std::function<Result<>()> await_begin;
  /// May change the records that are written next. Suspends.
  std::function<Result<>(std::vector<InputRecord>& records, bool is_burst, InputWriter& writer)>
      alter;
  OnFed on_fed;
  /// If set, it replaces the schedule, and returns each step when that is due. Suspends.
  std::function<Result<InputStep>()> next_step{};
};

/// Writes the records according to `trace.timing`. Each goes to the first of `inputs` that carries
/// it. Suspends. Errors: those of the inputs and the hooks.
Result<> feed_input(Env& env, const Run& run, const Program& program,
                    std::vector<InputRecord> records, std::span<Input* const> inputs,
                    TraceView<InputTrace, const WireTrace> trace, const FeederHooks& hooks);

}  // namespace faultline::harness
