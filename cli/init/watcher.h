// Runs a program without faults until its draft says what it needs, reads and writes.
//
// Each run may show something that the program lacks: an address, a topic, a database or a table.
// The next run has it. Once the program subscribes, it gets input in each form that the project's
// files suggest, until its output has the ids of that input.
#pragma once

#include "base/result.h"
#include "harness/app/project/draft.h"

namespace faultline::cli {

/// `sample` is a file that describes the input, or empty. What keeps a run from starting becomes a
/// note of the draft. Errors: invalid_argument if `sample` is of no use.
Result<> watch_program(const std::string& sample, harness::Draft& draft);

}  // namespace faultline::cli
