// Checks the history of a client library against what its documents promise. Pure.
#pragma once

#include "checkers/examined.h"
#include "checkers/library/history.h"
#include "checkers/verdict.h"

namespace faultline::checkers::library {

/// A call may end this much after its timeout: loading code and printing take time too.
inline constexpr Duration timeout_margin = 1s;

struct Checked {
  /// The first finding of each rule and variant. A witness has indices into History::calls.
  std::vector<Finding> findings;
  /// If this is not empty, the history is not valid even without a finding.
  std::string why_vacuous;
  /// What each rule was applied to. The sets are static.
  std::vector<std::pair<const RuleSet*, std::uint64_t>> examined;
};

Checked check(const History& history);

/// Returns whether a longer history could still show a call from before the healing to be overdue,
/// or a client not to recover. Requires: `history.healed` is set.
bool awaits_more(const History& history);

}  // namespace faultline::checkers::library
