// Chooses how the records of an output are compared, from two runs without faults. Pure.
//
// It picks the strictest comparison under which both runs agree: whole records, then records
// without the members that differ, and then only the ids of their inputs. A comparison is rejected
// if it cannot tell the records apart, because it could not reveal a loss. Faults move the borders
// of batches, so the items are compared if each input is in exactly one batch.
#pragma once

#include <span>
#include "app/records/identity.h"

namespace faultline::harness {

/// The columns of an output that its database fills from a sequence, as JSON pointers. A sequence
/// skips numbers after a rollback, so faults change these columns.
struct GeneratedColumns {
  std::set<std::string> all;
  /// Those whose sequences began at the same value in both runs, so that the runs cannot show them.
  std::set<std::string> hidden;
};

struct TwoRuns {
  std::span<const WrittenRecord> first;
  std::span<const WrittenRecord> second;
  std::size_t distinct_inputs = 0;                      // Zero for a program without input.
  std::map<std::string, GeneratedColumns> generated{};  // The key is the output.
};

/// Returns: `identity` with a comparison for each output. If no comparison fits an output, its
/// whole records are compared.
Identity with_comparisons(Identity identity, const Program& program, const TwoRuns& runs);

/// Returns text such as "without /time, which differs from run to run", or an empty string if whole
/// records are compared.
std::string comparison_text(const Comparison& comparison);

}  // namespace faultline::harness
