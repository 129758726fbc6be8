// Measures whether a fault has held the program up, in all of its work or in a part. Pure.
#pragma once

#include "harness/programs/application/trace/trace.h"

namespace faultline::harness {

/// Returns the longest time for which the program had unprocessed input, or for which a record was
/// on its way to the output. If the output does not show its input, only the whole run bounds that.
Duration longest_hold(const AppTrace& trace);

}  // namespace faultline::harness
