// Adds a program's whole output to its report, beside the expected output. Pure.
#pragma once

#include "app/check/difference.h"
#include "harness/run/program_evidence.h"

namespace faultline::harness {

/// Adds the differences, and the files expected.txt, output.txt and output.diff. They have a record
/// on each line: its output, its key and its value, separated by tabs.
void add_output_files(ProgramEvidence& evidence, const OutputTrace& seen,
                      const Expectation& expectation, const Difference& difference);

}  // namespace faultline::harness
