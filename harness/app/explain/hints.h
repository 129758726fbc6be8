// Pure functions that use a program's requests to the brokers to explain why a fault-free run has
// failed.
#pragma once

#include "harness/app/kafka/wire_log.h"

namespace faultline::harness {

/// Returns a sentence that says why the program may have written nothing, or an empty string if its
/// requests show no reason.
std::string hint_from_brokers(const Program& program, const AppTrace& seen);

}  // namespace faultline::harness
