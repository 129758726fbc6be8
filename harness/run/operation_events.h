// Turns the operations of a run into the events of its history file.
#pragma once

#include <string_view>

#include "harness/run/result.h"

namespace faultline::harness {

/// Appends the invocation or the completion of `result.operations[index]` to `object`. `members` is
/// the event's "f" and "value". If it is empty, the value is the operation's text.
void add_operation_event(checkers::ObjectHistory& object, RunResult& result, std::uint32_t index,
                         bool completes, std::string_view members);

/// Adds all of `result.operations` as an object without a model.
void add_described_operations(RunResult& result);

}  // namespace faultline::harness
