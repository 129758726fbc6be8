// Measures whether a fault has held the program up, in all of its work or in a part. Pure.
#pragma once

#include "app/trace/trace.h"

namespace faultline::harness {

/// Returns the longest time for which the program had unprocessed input, or for which a record was
/// on its way to the output. If the output does not show its input, only the whole run bounds that.
/// With `turn`, only that turn counts.
Duration longest_hold(const AppTrace& trace, const TurnTrace* turn = nullptr);

/// Returns the commit whose input had to wait longest for its output, if that took more than a
/// second. A kill after it would lose the record, unless the program has stored it elsewhere. If
/// the output does not show its input, returns the first commit during an outage.
const InputCommit* premature_commit(const AppTrace& trace, Period period = {});

}  // namespace faultline::harness
