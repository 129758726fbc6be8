// Chooses how the records of an output are compared, from two runs without faults. Pure.
//
// It picks the strictest comparison under which both runs agree: whole records, then records
// without the members that differ, and then only the ids of their inputs. A comparison is rejected
// if it cannot tell the records apart, because it could not reveal a loss.
#pragma once

#include <span>
#include "harness/programs/application/records/identity.h"

namespace faultline::harness {

struct TwoRuns {
  std::span<const WrittenRecord> first;
  std::span<const WrittenRecord> second;
  std::size_t distinct_inputs = 0;  // Zero for a program without input.
  bool has_servers = false;         // If so, consecutive numbers may come from a database.
};

/// Returns: `identity` with a comparison for each output. If no comparison fits an output, its
/// whole records are compared.
Identity with_comparisons(Identity identity, const Program& program, const TwoRuns& runs);

/// Returns text such as "without /time, which differs from run to run", or an empty string if whole
/// records are compared.
std::string comparison_text(const Comparison& comparison);

}  // namespace faultline::harness
