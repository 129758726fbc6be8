// Tests the verdicts for the session levels of registers against the axioms of Biswas and Enea
// (OOPSLA 2019), by trying every commit order. Unlike naive_transactions.h, this oracle uses no
// anomaly definitions and no assumptions about keys, so it also checks the choice of those
// assumptions.
#include <algorithm>
#include <numeric>
#include <span>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "checkers/isolation/check_transactions.h"
#include "planned_history.h"
#include "tier.h"

namespace faultline::transactions {
namespace {

const std::uint32_t session_histories = fewer_if_quick(for_this_tier(200'000U));

// Transaction 0 is the initial state. Each other one reads, and then writes its own number.
struct SessionHistory {
  struct Read {
    std::uint32_t key;
    std::uint32_t source;
  };
  struct Entry {
    std::int32_t session = -1;
    std::uint32_t written = 3;  // keys, as bits
    std::vector<Read> reads{};
  };
  std::vector<Entry> entries;

  std::uint32_t size() const { return static_cast<std::uint32_t>(entries.size()); }
  bool writes(std::uint32_t t, std::uint32_t key) const {
    return (entries[t].written >> key & 1) != 0;
  }
  bool reads_from(std::uint32_t t, std::uint32_t source, std::size_t count) const {
    return std::ranges::any_of(std::span(entries[t].reads).first(count),
                               [&](const Read& read) { return read.source == source; });
  }
  // Returns whether `a` precedes `b` in a session, or `b` reads from `a`.
  bool precedes(std::uint32_t a, std::uint32_t b) const {
    return (a < b && entries[a].session == entries[b].session) ||
           reads_from(b, a, entries[b].reads.size());
  }
};

SessionHistory sample_sessions(RandomStream& random) {
  const auto below = [&](std::uint32_t bound) {
    return static_cast<std::uint32_t>(random.below(bound));
  };
  SessionHistory history{std::vector<SessionHistory::Entry>(3 + below(3))};
  for (std::uint32_t t = 1; t < history.size(); ++t) {
    history.entries[t].session = static_cast<std::int32_t>(below(3));
    history.entries[t].written = below(4);
  }
  for (std::uint32_t t = 1; t < history.size(); ++t) {
    const std::uint32_t first_key = below(2);
    for (const std::uint32_t key : {first_key, 1 - first_key}) {
      const std::uint32_t source = below(history.size());
      if (source != t && history.writes(source, key))
        history.entries[t].reads.push_back({key, source});
    }
  }
  return history;
}

PlannedHistory plan_of_sessions(const SessionHistory& history) {
  PlannedHistory plan;
  for (std::uint32_t t = 1; t < history.size(); ++t) {
    PlannedTransaction transaction{.process = history.entries[t].session};
    for (const auto& [key, source] : history.entries[t].reads)
      transaction.operations.push_back(reg(key, source == 0 ? nothing : source));
    for (const std::uint32_t key : {0u, 1u}) {
      if (history.writes(t, key)) transaction.operations.push_back(write(key, t));
    }
    plan.add(transaction);
  }
  return plan;
}

class CommitOrders {
 public:
  CommitOrders(const SessionHistory& history, ConsistencyLevel level)
      : history_(history), level_(level), position_(history.size()) {
    std::iota(position_.begin(), position_.end(), 0u);
  }

  bool explain() {
    do {
      if (all_pairs(&CommitOrders::keeps_order) && all_pairs(&CommitOrders::keeps_axiom))
        return true;
    } while (std::next_permutation(position_.begin() + 1, position_.end()));
    return false;
  }

 private:
  bool all_pairs(bool (CommitOrders::*holds)(std::uint32_t, std::uint32_t) const) const {
    for (std::uint32_t a = 1; a < history_.size(); ++a) {
      for (std::uint32_t b = 1; b < history_.size(); ++b) {
        if (a != b && !(this->*holds)(a, b)) return false;
      }
    }
    return true;
  }

  bool keeps_order(std::uint32_t a, std::uint32_t b) const {
    return !history_.precedes(a, b) || position_[a] < position_[b];
  }

  // Returns whether each read of `reader` is at least as new as the write of `other`, whenever
  // `other` is visible to that read.
  bool keeps_axiom(std::uint32_t other, std::uint32_t reader) const {
    for (std::size_t i = 0; i < history_.entries[reader].reads.size(); ++i) {
      const auto [key, source] = history_.entries[reader].reads[i];
      if (history_.writes(other, key) && position_[other] > position_[source] &&
          visible(other, reader, i))
        return false;
    }
    return true;
  }

  bool visible(std::uint32_t other, std::uint32_t reader, std::size_t read) const {
    if (level_ == ConsistencyLevel::strong_session_read_committed)
      return history_.reads_from(reader, other, read);
    if (level_ == ConsistencyLevel::strong_session_read_atomic)
      return history_.precedes(other, reader);
    if (level_ == ConsistencyLevel::strong_session_serializable)
      return position_[other] < position_[reader];
    for (std::uint32_t via = 1; via < history_.size(); ++via) {
      const bool conflicts =
          position_[via] < position_[reader] &&
          (history_.entries[via].written & history_.entries[reader].written) != 0;
      const bool seen =
          level_ == ConsistencyLevel::causal
              ? history_.precedes(via, reader) && (via == other || visible(other, via, read))
              : position_[other] <= position_[via] && (conflicts || history_.precedes(via, reader));
      if (seen) return true;
    }
    return false;
  }

  const SessionHistory& history_;
  const ConsistencyLevel level_;
  std::vector<std::uint32_t> position_;  // Each transaction's index in the commit order.
};

bool keeps_level(const SessionHistory& history, ConsistencyLevel level) {
  TransactionOptions options;
  options.workload = Workload::rw_register;
  options.level = level;
  options.findings_per_anomaly = 0;
  return check_level(build(plan_of_sessions(history)), options).verdict.outcome ==
         checkers::Verdict::Outcome::valid;
}

TEST_CASE(
    "session levels: a history is valid exactly if some order of commits keeps the level's axiom") {
  using enum ConsistencyLevel;
  for (const ConsistencyLevel level :
       {strong_session_read_committed, strong_session_read_atomic, causal,
        strong_session_snapshot_isolation, strong_session_serializable}) {
    RandomStream random = RandomSource(1).stream(to_string(level));
    std::uint32_t valid = 0;
    for (std::uint32_t i = 0; i < session_histories; ++i) {
      const SessionHistory history = sample_sessions(random);
      const bool expected = CommitOrders(history, level).explain();
      valid += expected ? 1 : 0;
      if (keeps_level(history, level) == expected) continue;
      FAIL(to_string(level) << (expected ? " allows" : " forbids") << " this:\n"
                            << to_text(plan_of_sessions(history)));
    }
    INFO(to_string(level));
    CHECK(valid > session_histories / 10);
    CHECK(valid < session_histories - session_histories / 20);
  }
}

// The file order is always a valid version order, because it has no cycle of write and session
// edges.
TEST_CASE("session levels: read uncommitted allows every read of a value that was written") {
  RandomStream random = RandomSource(1).stream("uncommitted");
  for (std::uint32_t i = 0; i < session_histories; ++i) {
    const SessionHistory history = sample_sessions(random);
    if (!keeps_level(history, ConsistencyLevel::strong_session_read_uncommitted))
      FAIL(to_text(plan_of_sessions(history)));
  }
}

}  // namespace
}  // namespace faultline::transactions
