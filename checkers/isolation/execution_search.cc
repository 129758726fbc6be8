#include "checkers/isolation/execution_search.h"

#include <algorithm>
#include <functional>
#include <string>
#include <unordered_set>
#include <vector>

#include "checkers/isolation/visibility_reads.h"

namespace faultline::transactions {

namespace {

// With these limits, a search takes well under a second and about 40 MB.
constexpr std::size_t searched_transactions_max = 1000;
constexpr std::size_t searched_states_max = 100'000;

class ExecutionSearch {
 public:
  ExecutionSearch(const TransactionHistory& history, const VisibilityReads& reads,
                  const Effective& effective, ConsistencyLevel level)
      : reads_(reads),
        serial_(proscribes(level, "G2-item")),
        in_sessions_(proscribes(level, "G-single-process")),
        keys_read_from_(reads.node_count()),
        state_(2 * std::size_t{reads.node_count()}, true),
        waiting_readers_(history.keys.size(), 0),
        running_writers_(history.keys.size(), 0) {
    for (std::uint32_t t = 0; t < reads.initial(); ++t) {
      if (!effective[t]) continue;
      state_[begun_bit(t)] = false;
      state_[committed_bit(t)] = false;
      ++left_;
      for (const OutsideRead& read : reads.reads_of(t))
        keys_read_from_[read.writer].push_back(read.key);
    }
    for (const Key key : keys_read_from_[reads.initial()]) ++waiting_readers_[key.value()];
  }

  /// Returns true if all executions that continue from the current state were tried, and each got
  /// stuck.
  bool all_get_stuck() {
    if (left_ == 0 || visited_.size() >= searched_states_max) return false;
    if (!visited_.insert(state_).second) return true;
    if (stuck_.empty() || left_ < stuck_.size()) note_stuck();
    for (std::uint32_t t = 0; t < reads_.initial(); ++t) {
      if (committed(t)) continue;
      if (!(state_[begun_bit(t)] ? commit_gets_stuck(t) : begin_gets_stuck(t))) return false;
    }
    return true;
  }

  /// Returns the transactions that the longest execution could not commit.
  const std::vector<std::uint32_t>& stuck() const { return stuck_; }

 private:
  static std::size_t begun_bit(std::size_t t) { return 2 * t; }
  static std::size_t committed_bit(std::size_t t) { return 2 * t + 1; }
  bool committed(std::uint32_t t) const { return state_[committed_bit(t)]; }

  bool may_begin(std::uint32_t t) const {
    const std::uint32_t before = in_sessions_ ? reads_.session_before(t) : no_transaction;
    return (before == no_transaction || committed(before)) &&
           std::ranges::all_of(reads_.reads_of(t),
                               [&](const OutsideRead& read) { return committed(read.writer); }) &&
           std::ranges::all_of(reads_.written_by(t),
                               [&](Key key) { return running_writers_[key.value()] == 0; });
  }

  bool begin_gets_stuck(std::uint32_t t) {
    if (!may_begin(t)) return true;
    step_begin(t, 1);
    // A read-only or write-only transaction can commit immediately, because delaying its commit
    // would allow no additional executions.
    const bool at_once = serial_ || reads_.reads_of(t).empty() || reads_.written_by(t).empty();
    const bool stuck = at_once ? commit_gets_stuck(t) : all_get_stuck();
    step_begin(t, -1);
    return stuck;
  }

  bool commit_gets_stuck(std::uint32_t t) {
    // A commit must not overwrite a version that another transaction has yet to read.
    if (std::ranges::any_of(reads_.written_by(t),
                            [&](Key key) { return waiting_readers_[key.value()] != 0; }))
      return true;
    step_commit(t, 1);
    const bool stuck = all_get_stuck();
    step_commit(t, -1);
    return stuck;
  }

  // A `direction` of 1 takes the step, and -1 undoes it.
  void step_begin(std::uint32_t t, int direction) {
    state_[begun_bit(t)] = direction > 0;
    for (const OutsideRead& read : reads_.reads_of(t))
      waiting_readers_[read.key.value()] -= direction;
    for (const Key key : reads_.written_by(t)) running_writers_[key.value()] += direction;
  }

  void step_commit(std::uint32_t t, int direction) {
    state_[committed_bit(t)] = direction > 0;
    left_ = direction > 0 ? left_ - 1 : left_ + 1;
    for (const Key key : keys_read_from_[t]) waiting_readers_[key.value()] += direction;
    for (const Key key : reads_.written_by(t)) running_writers_[key.value()] -= direction;
  }

  void note_stuck() {
    stuck_.clear();
    for (std::uint32_t t = 0; t < reads_.initial(); ++t) {
      if (!committed(t)) stuck_.push_back(t);
    }
  }

  // These members never change.
  const VisibilityReads& reads_;
  const bool serial_;
  const bool in_sessions_;
  // For each writer, the keys of all reads that returned one of its versions.
  std::vector<std::vector<Key>> keys_read_from_;

  // These fields describe the current execution.
  std::vector<bool> state_;
  // For each key, the number of reads of its current version by transactions that have not begun.
  std::vector<std::int64_t> waiting_readers_;
  // For each key, the number of running transactions that write the key.
  std::vector<std::int64_t> running_writers_;
  std::size_t left_ = 0;  // The number of transactions that have not committed.

  // All executions share these fields.
  std::unordered_set<std::vector<bool>> visited_;
  std::vector<std::uint32_t> stuck_;
};

checkers::Finding stuck_finding(const TransactionHistory& history,
                                const std::vector<std::uint32_t>& stuck) {
  constexpr std::size_t shown = 6;
  checkers::Finding finding{.sentence =
                                "Every order of commits was tried, and none explains all reads. "
                                "The longest cannot go on with"};
  for (std::size_t i = 0; i < std::min(shown, stuck.size()); ++i) {
    finding.witness.push_back(stuck[i]);
    finding.sentence += (i == 0 ? " " : " or ") + name_of(history, stuck[i]);
  }
  finding.sentence += stuck.size() > shown ? " or any other." : ".";
  return finding;
}

}  // namespace

std::optional<checkers::Finding> refute_executions(const TransactionHistory& history,
                                                   ConsistencyLevel level) {
  if (history.transactions.size() > searched_transactions_max) return std::nullopt;
  const WriteIndex writes(history, Workload::rw_register);
  const std::vector<std::string> none;
  checkers::FindingList known(none, 0);
  const RegisterReads reads = read_registers(history, writes, known);
  const std::function<bool()> no_budget;
  const VisibilityReads visibility(history, writes, reads, no_budget);
  ExecutionSearch search(history, visibility, reads.effective, level);
  if (!search.all_get_stuck()) return std::nullopt;
  return stuck_finding(history, search.stuck());
}

}  // namespace faultline::transactions
