// Turns the operations of a run into the events of its history file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "harness/run/result.h"

namespace faultline::harness {

class Run;

/// Adds an indefinite operation of the currently running client to the run, and returns its index.
std::uint32_t begin_operation(Run& run);
void end_operation(Run& run, std::size_t index, checkers::Outcome outcome);
/// Adds the operations of one history to the metrics. If none succeeded, the run is vacuous.
void count_operations(Run& run, std::uint64_t invoked, std::uint64_t succeeded);

/// Appends the invocation or the completion of `result.operations[index]` to `object`. `members` is
/// the event's "f" and "value". If it is empty, the value is the operation's text.
void add_operation_event(checkers::ObjectHistory& object, RunResult& result, std::uint32_t index,
                         bool completes, std::string_view members);

/// Adds all of `result.operations` as an object without a model.
void add_described_operations(RunResult& result);

}  // namespace faultline::harness
