// Chooses how the records of an output are compared, from two runs without faults. Pure.
//
// The strictest way under which both runs agree is taken: whole records, then records without the members that differ, and then
// only the ids of their inputs. A way is refused if it no longer tells the records apart, because it could not show a loss.
#pragma once

#include <span>
#include "harness/programs/application/records/identity.h"

namespace faultline::harness {

struct TwoRuns {
  std::span<const WrittenRecord> first;
  std::span<const WrittenRecord> second;
  std::size_t distinct_inputs = 0;  // This is 0 for a program without input.
  bool has_servers = false;         // If so, consecutive numbers may come from a database.
};

/// Returns: `identity` with a comparison for each output. If none fits an output, that is compared by whole records.
Identity with_comparisons(Identity identity, const Program& program, const TwoRuns& runs);

/// Returns: "without /time, which differs from run to run"; empty for whole records.
std::string comparison_text(const Comparison& comparison);

}  // namespace faultline::harness
