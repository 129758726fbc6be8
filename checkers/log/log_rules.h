// The rules by which a log is judged, and what each of them is given.
//
// Each is a pure function of the history and its LogModel, in a file of its own. What a history does not have (no groups, no
// sequences), or what was not promised, costs one look and finds nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/finding_list.h"
#include "checkers/history.h"
#include "checkers/log/judge.h"
#include "checkers/log/log_model.h"

namespace faultline::checkers {

struct LogCheck {
  const LogHistory& history;
  const LogModel& model;
  const LogPromises& promises;
  /// Per partition the offset below which it owes nothing; where it compacts, that is all of it.
  const std::vector<std::int64_t>& owed_from;
  FindingList& found;
  std::vector<std::string>& doubts;   // what could not be decided, and why
  std::uint64_t* steps = nullptr;     // counts what the rules that claim to be near linear look at, for the tests of that claim
  std::vector<bool>* lost = nullptr;  // per value of the model: a rule has found that it is gone

  void step() const {
    if (steps != nullptr) ++*steps;
  }
  void mark_lost(const LogModel::Value& value) const {
    if (lost != nullptr) (*lost)[static_cast<std::size_t>(&value - model.values.data())] = true;
  }
};

/// What LogCheck::owed_from says of the partitions of `history`.
std::vector<std::int64_t> owed_offsets(const LogHistory& history, const LogPromises& promises);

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

/// Counts the records that are gone, and reports those that had no promise: lost-acks-1, lost-acks-0.
/// Requires: the rules have run, and `check.lost` has what they found.
Harm count_harm(const LogCheck& check);
/// Reports lost-by-group and redelivered. Returns: what the groups have passed over.
Loss check_deliveries(const LogCheck& check);

}  // namespace faultline::checkers
