// What a program's requests to the brokers say about a run without faults that has gone wrong. Pure.
#pragma once

#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// Returns: a sentence that says why the program may have written nothing; empty if its requests do not show that.
std::string hint_from_brokers(const Program& program, const Observation& seen);

/// Returns: what a program that has not exited has left undone of its topics; empty if that is nothing.
std::string input_left_in(const Observation& seen);

/// Returns: whether the program has passed over records that were there before its start, as auto.offset.reset=latest does.
bool begins_at_end(const Observation& seen);

}  // namespace faultline::harness
