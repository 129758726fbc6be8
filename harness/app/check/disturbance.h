// What can still be compared in a run with a Disturbance. Pure.
//
// The program may do anything with a bad or refused record, and output that depends on it may
// differ. After a change of its partitions or instances, so may output that depends on the order
// of the input or on local state. A difference then counts only if the ids or the keys show that
// it concerns another record.
#pragma once

#include "harness/app/check/difference.h"

namespace faultline::harness {

/// Returns whether there is a bad input, and no later input of its queue has output.
bool has_no_output_after_bad_input(const AppTrace& trace);

/// Removes the differences that the disturbance may explain. Requires: the trace has one.
void set_disturbed_records_aside(const AppTrace& trace, const Expectation& expectation,
                                 Difference& difference);

}  // namespace faultline::harness
