// Some rules of the judge alone: a test of one group of rules does not hear of the others.
#pragma once

#include <array>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

/// What is in the log, and in which order clients meet it.
inline Verdict check_log(const LogHistory& history, const LogPromises& promises = {}) {
  return judge_log(history, promises, std::array<LogRule, 2>{check_contents, check_order});
}

inline Verdict check_linearizable(const LogHistory& history, const LinearizabilityRules& rules = {}) {
  LogPromises promises;
  promises.linearizable = rules;
  return judge_log(history, promises, std::array<LogRule, 1>{check_linearizability});
}

/// Everything that not every log promises.
inline Verdict check_log_rules(const LogHistory& history, const LogPromises& promises) {
  return judge_log(history, promises,
                   std::array<LogRule, 14>{find_reordered_keys, find_stale_reads, find_write_stalls, find_slow_produce,
                                           find_split_ownership, find_unowned_partitions, find_bad_commits,
                                           find_processing_errors, find_sequence_errors, find_torn_transactions,
                                           find_reads_beyond_lso, find_early_deletions, find_compaction_errors, find_cycles});
}

}  // namespace faultline::checkers
