// Pure functions that use a program's requests to the brokers to explain why a fault-free run has
// failed.
#pragma once

#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// Returns a sentence that says why the program may have written nothing, or an empty string if its
/// requests show no reason.
std::string hint_from_brokers(const Program& program, const Observation& seen);

/// Returns: a description of the topic input that a still running program has not processed; empty
/// if there is none.
std::string input_left_in(const Observation& seen);

/// Returns: whether the program skipped records that existed before it started, as
/// auto.offset.reset=latest does.
bool begins_at_end(const Observation& seen);

}  // namespace faultline::harness
