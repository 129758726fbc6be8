// The rules that a log is checked against, and their common input.
//
// Each rule is a pure function of the history and its `LogModel`, and has its own file. A rule
// returns early if the history has nothing for it to check (no groups, no sequence numbers), or if
// its guarantee is not among the `LogPromises`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/sequence.h"
#include "checkers/finding_list.h"
#include "checkers/history.h"
#include "checkers/log/check_log.h"
#include "checkers/log/log_model.h"

namespace faultline::checkers {

struct LogCheck {
  const LogHistory& history;
  const LogModel& model;
  const LogPromises& promises;
  /// For each partition, the offset below which no record is required. For a compacted partition,
  /// that covers the whole log.
  const std::vector<std::int64_t>& required_from;
  FindingList& found;
  std::vector<std::string>& doubts;  // The checks that could not be decided, with the reasons.
  /// Counts the steps of the rules that claim to be nearly linear, so that tests can check that
  /// claim.
  std::uint64_t* steps = nullptr;
  /// For each value of the model, whether a rule has found the value to be lost.
  std::vector<bool>* lost = nullptr;
  std::vector<LostRecord>* lost_records = nullptr;  // count_impact() fills it.

  void step() const {
    if (steps != nullptr) ++*steps;
  }
  void mark_lost(const LogModel::Value& value) const {
    if (lost != nullptr) (*lost)[static_cast<std::size_t>(&value - model.values.data())] = true;
  }
};

/// Computes LogCheck::required_from for the partitions of `history`.
std::vector<std::int64_t> required_offsets(const LogHistory& history, const LogPromises& promises);
/// The same for the time of each partition's last final read (RetentionPolicy::after_final_read).
std::vector<std::int64_t> offsets_required_by_read(const LogHistory& history, LogPromises promises);

void check_contents(const LogCheck& check);
void check_order(const LogCheck& check);
void find_reordered_keys(const LogCheck& check);
void find_stale_reads(const LogCheck& check);
void find_write_stalls(const LogCheck& check);
void find_slow_produce(const LogCheck& check);
void find_split_ownership(const LogCheck& check);
void find_unowned_partitions(const LogCheck& check);
void find_bad_commits(const LogCheck& check);
void find_processing_errors(const LogCheck& check);
void find_sequence_errors(const LogCheck& check);
void find_torn_transactions(const LogCheck& check);
void find_reads_beyond_lso(const LogCheck& check);
void find_early_deletions(const LogCheck& check);
void find_compaction_errors(const LogCheck& check);
void find_cycles(const LogCheck& check);
void check_linearizability(const LogCheck& check);

/// Requires: count_impact() has filled in `check.lost`.
LinearizabilityCoverage check_real_time_order(const LogCheck& check);

/// Counts the lost records. Also reports the losses that break no promise, as lost-acks-1 or
/// lost-acks-0.
/// Requires: the rules have run and filled in `check.lost`.
Impact count_impact(const LogCheck& check);
/// Reports lost-by-group and redelivered. Returns: the records that the groups skipped.
Loss check_deliveries(const LogCheck& check);

/// Returns the history without the records that LogPromises::read_uncommitted_processes received
/// of transactions that did not commit. Those of aborted transactions are added to `found`.
LogHistory without_aborted_reads(const LogHistory& history, const LogPromises& promises,
                                 FindingList& found);

/// Generations wrap after INT32_MAX. One that is not positive precedes the group's first rebalance.
inline bool is_later_generation(std::int64_t generation, std::int64_t other) {
  if (generation <= 0 || other <= 0) return generation > other;
  return wrapping_precedes(static_cast<std::int32_t>(other), static_cast<std::int32_t>(generation));
}

/// Returns whether the rebalance `next` supersedes `newest`, which has ended before it. A lower
/// generation is a restart only if `next` began after that end. Otherwise its member was just slow.
inline bool replaces_generation(const LogHistory& history, const LogPromises& promises,
                                const LogOperation& next, const LogOperation& newest) {
  const std::int64_t generation = history.details_of(next).generation;
  const std::int64_t other = history.details_of(newest).generation;
  return is_later_generation(generation, other) ||
         (promises.generations_restart && generation >= 0 && generation != other &&
          next.invoke_index > newest.completion_index);
}

}  // namespace faultline::checkers
