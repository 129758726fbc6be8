// Runs subsets of the checker's rules, so that a test of one rule group gets no findings from other
// groups.
#pragma once

#include <array>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

/// Checks the contents of the log, and the order in which clients see them.
inline Verdict check_log(const LogHistory& history, const LogPromises& promises = {}) {
  return check_run_log(history, promises, std::array<LogRule, 2>{check_contents, check_order});
}

inline Verdict check_linearizable(const LogHistory& history,
                                  const LinearizabilityRules& rules = {}) {
  LogPromises promises;
  promises.linearizable = rules;
  return check_run_log(history, promises, std::array<LogRule, 1>{check_linearizability});
}

/// Checks the guarantees that only some logs give.
inline Verdict check_log_rules(const LogHistory& history, const LogPromises& promises) {
  return check_run_log(
      history, promises,
      std::array<LogRule, 14>{find_reordered_keys, find_stale_reads, find_write_stalls,
                              find_slow_produce, find_split_ownership, find_unowned_partitions,
                              find_bad_commits, find_processing_errors, find_sequence_errors,
                              find_torn_transactions, find_reads_beyond_lso, find_early_deletions,
                              find_compaction_errors, find_cycles});
}

}  // namespace faultline::checkers
