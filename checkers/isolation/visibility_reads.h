// Infers which commits must precede others, using the axioms of the three levels in
// checkers/isolation/visibility.h.
//
// Each inference is one pass over the transactions, which calls a visitor for every ForcedOrder. A
// pass needs no more memory than one block of vector clocks. To intersect a writer's keys with a
// reader's keys, it iterates over the smaller set, which keeps the total cost in O(n * sqrt(n)).
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "checkers/isolation/causal_chains.h"
#include "checkers/isolation/clock_trees.h"
#include "checkers/isolation/register_reads.h"
#include "checkers/isolation/write_index.h"

namespace faultline::transactions {

/// A read of another transaction's value.
struct OutsideRead {
  Key key;
  std::uint32_t writer = no_transaction;  // A transaction that took effect, or the initial state.
  Value value = nil;                      // The version that was read.
};

/// `first` must commit before `second`. Both wrote `key`, and `reader` read `key` from `second`
/// although `first` was visible to the reader.
struct ForcedOrder {
  std::uint32_t first = no_transaction;
  std::uint32_t second = no_transaction;
  std::uint32_t reader = no_transaction;
  Key key;
};

class VisibilityReads {
 public:
  /// The passes call `out_of_budget` and end early if it returns true. An empty function means no
  /// limit. The function must outlive this object.
  VisibilityReads(const TransactionHistory& history, const WriteIndex& writes,
                  const RegisterReads& reads, const std::function<bool()>& out_of_budget);

  /// Returns whether any pass ended early.
  bool stopped() const { return stopped_; }
  /// Makes all later passes run to their end, regardless of the budget.
  void ask_no_more() { asks_ = false; }

  /// Returns the number of nodes: one for each transaction, and a last node for the initial state.
  std::uint32_t node_count() const { return initial() + 1; }
  std::uint32_t initial() const { return static_cast<std::uint32_t>(history_.transactions.size()); }
  /// Returns the reads of `t`, in the order in which `t` made them.
  std::span<const OutsideRead> reads_of(std::uint32_t t) const {
    return row(reads_, read_rows_, t);
  }
  /// Returns the keys that `t` wrote, in ascending order.
  std::span<const Key> written_by(std::uint32_t t) const { return row(written_, written_rows_, t); }
  /// Returns the ok transaction before `t` in its session, or no_transaction. A process whose
  /// transactions overlap does not count as a session.
  std::uint32_t session_before(std::uint32_t t) const { return session_before_[t]; }

  /// Read committed: once a transaction has read from a writer, that writer is visible to its later
  /// reads.
  template <class Visit>
  void infer_committed(Visit visit);
  /// Read atomic: if a transaction reads from a writer, that writer is visible to all its reads. If
  /// `sessions` is true, earlier transactions of the same session are visible too.
  template <class Visit>
  void infer_atomic(bool sessions, Visit visit);
  /// Returns whether infer_causal(), which takes up to O(transactions * clock entries) steps, is
  /// affordable.
  bool causal_is_affordable() {
    lay_out_clocks();
    return std::uint64_t{initial()} * chains_.entries <= causal_steps_max;
  }
  /// Causal: a transaction sees all its predecessors in session order and write-read order. Visits
  /// nothing if these orders form a cycle. It may omit an order that follows from the others.
  /// Clocks that need more than `clock_nodes_max` nodes, of 64 bytes each, take several passes.
  template <class Visit>
  void infer_causal(Visit visit, std::size_t clock_nodes_max = std::size_t{1} << 22);
  /// If sessions share clock entries, infer_causal() visits only the last visible writer of each
  /// chain. This calls visit(key, first, second) for the writers of a key that follow each other in
  /// such a chain, which implies the omitted orders.
  template <class Visit>
  void visit_chain_writers(Visit visit);

 private:
  // The number of transactions that a pass processes between two checks of the budget.
  static constexpr std::uint32_t transactions_per_look = 1u << 14;

  /// Returns false once the budget has run out. The budget is checked only periodically.
  bool go_on(std::uint32_t t) {
    if (asks_ && t % transactions_per_look == 0 && out_of_budget_ && out_of_budget_())
      stopped_ = true;
    return !stopped_;
  }

  /// This many steps take about ten seconds.
  static constexpr std::uint64_t causal_steps_max = 20'000'000'000;

  /// Up to this many sessions each keep a clock entry, because chains would save little.
  static constexpr std::uint32_t unshared_sessions_max = 12;

  struct KeyMark {
    std::uint32_t transaction = no_transaction;
    std::uint32_t read = 0;  // An index into reads_of(transaction).
  };
  // A write and its position in its session, or in its clock entry.
  struct SessionWrite {
    Key key;
    std::uint32_t session;
    std::uint32_t position;  // Positions start at 1.
    std::uint32_t transaction;
    auto operator<=>(const SessionWrite&) const = default;
  };

  // One of the reads of a key, which are linked from the latest to the earliest.
  struct PastRead {
    std::uint32_t reader = no_transaction;
    std::uint32_t writer = no_transaction;
    std::uint32_t earlier = no_transaction;  // The index of the key's previous PastRead.
  };

  // What a transaction has seen of the current block of entries: the position of its latest
  // predecessor in each chain.
  struct Seen {
    ClockTrees::Clock clock = ClockTrees::zero;
    ClockTrees::Clock with_itself = ClockTrees::zero;
    std::uint32_t entries_max = 0;  // No more entries of `clock` than these are set.
  };

  struct Session {
    std::uint32_t number = 0;
    std::uint32_t last = no_transaction;  // The session's last ok transaction so far.
    // The session's last transaction that took effect.
    std::uint32_t final = no_transaction;
    std::uint32_t length = 0;
    bool overlaps = false;
  };

  template <class T>
  std::span<const T> row(const std::vector<T>& items, const std::vector<std::uint32_t>& rows,
                         std::uint32_t t) const {
    return std::span(items).subspan(rows[t], rows[t + 1] - rows[t]);
  }
  bool writes_key(std::uint32_t t, Key key) const {
    const auto keys = written_by(t);
    return std::binary_search(keys.begin(), keys.end(), key);
  }
  void collect_reads(const WriteIndex& writes, const RegisterReads& reads);
  const Write* write_seen(std::uint32_t t, const MicroOperation& operation,
                          const WriteIndex& writes, bool& nothing) const;
  void collect_writes(const RegisterReads& reads);
  void collect_sessions(const RegisterReads& reads);
  void place_in_session(std::uint32_t t, Session& session);
  bool overlaps(std::uint32_t before, std::uint32_t t) const;
  template <class Visit>
  void visit_predecessors(std::uint32_t t, Visit visit) const;
  std::vector<std::uint32_t> causal_order() const;
  void lay_out_clocks();
  bool advance_clocks(std::uint32_t first_entry, std::uint32_t width, std::size_t nodes_max);
  bool is_in_block(std::uint32_t t, std::uint32_t first_entry, std::uint32_t width) const {
    const std::uint32_t entry = chains_.entry[t];
    return entry != no_node && entry >= first_entry && entry - first_entry < width;
  }
  template <class Visit>
  void visit_shared_keys(std::uint32_t writer, std::span<const Key> keys, Visit visit) const;
  PastRead visible_read(std::uint32_t t, std::span<const PastRead> reads, std::uint32_t latest,
                        std::uint32_t first_entry) const;
  template <class Visit>
  void infer_from_clocks(std::uint32_t first_entry, std::uint32_t width, Visit visit);
  template <class Visit>
  void infer_from_sessions(Visit visit);

  const TransactionHistory& history_;
  const std::function<bool()>& out_of_budget_;
  bool asks_ = true;
  bool stopped_ = false;
  std::vector<OutsideRead> reads_;
  std::vector<std::uint32_t> read_rows_;
  std::vector<Key> written_;
  std::vector<std::uint32_t> written_rows_;
  std::vector<std::uint32_t> session_before_;
  /// The session of each transaction, or no_transaction if it has none.
  std::vector<std::uint32_t> session_;
  /// The position of each transaction in its session, starting at 1.
  std::vector<std::uint32_t> position_;
  std::uint32_t sessions_ = 0;
  std::vector<KeyMark> marks_;  // One mark for each key.
  std::vector<Key> keys_read_;  // The distinct keys that the current transaction read.
  std::vector<SessionWrite> session_writes_;
  bool has_layout_ = false;      // Whether lay_out_clocks() has set the next five members.
  bool shares_entries_ = false;  // If false, each session is a chain with an entry of its own.
  std::vector<std::uint32_t> order_;
  CausalChains chains_;  // It has no entries if there is no causal order.
  std::vector<SessionWrite> chain_writes_;
  /// For each of these writes, the index after the last write of the same key and entry.
  std::vector<std::uint32_t> entry_ends_;
  ClockTrees clocks_;
  std::vector<Seen> seen_;  // One for each transaction.
};

// Calls visit(key) for each of `keys` that `writer` wrote. It may also visit other keys of
// `writer`, so `visit` must skip keys that are not marked with the current transaction.
template <class Visit>
void VisibilityReads::visit_shared_keys(std::uint32_t writer, std::span<const Key> keys,
                                        Visit visit) const {
  const auto written = written_by(writer);
  if (written.size() <= keys.size()) {
    for (const Key key : written) visit(key);
    return;
  }
  for (const Key key : keys) {
    if (writes_key(writer, key)) visit(key);
  }
}

template <class Visit>
void VisibilityReads::infer_committed(Visit visit) {
  marks_.assign(history_.keys.size(), {});
  /// For each writer, the latest transaction that has read from it.
  std::vector<std::uint32_t> first_from(node_count(), no_transaction);
  std::vector<bool> first;
  for (std::uint32_t t = 0; t < history_.transactions.size() && go_on(t); ++t) {
    const auto reads = reads_of(t);
    if (reads.size() < 2) continue;

    first.assign(reads.size(), false);
    for (std::size_t i = 0; i < reads.size(); ++i) {
      first[i] = first_from[reads[i].writer] != t;
      first_from[reads[i].writer] = t;
    }

    keys_read_.clear();
    // Iterate backwards, so that the mark of a key is its next read. A writer is visible from the
    // first read of one of its values. Later reads from that writer are covered by the step from
    // one read of a key to the next.
    for (auto i = static_cast<std::uint32_t>(reads.size()); i-- > 0;) {
      const OutsideRead& read = reads[i];
      const auto force = [&](Key key) {
        const KeyMark& mark = marks_[key.value()];
        if (mark.transaction != t || reads[mark.read].writer == read.writer ||
            read.writer == initial())
          return;
        visit(ForcedOrder{read.writer, reads[mark.read].writer, t, key});
      };
      force(read.key);
      if (first[i] && read.writer != initial()) visit_shared_keys(read.writer, keys_read_, force);

      KeyMark& mark = marks_[read.key.value()];
      if (mark.transaction != t) keys_read_.push_back(read.key);
      mark = {t, i};
    }
  }
}

template <class Visit>
void VisibilityReads::infer_atomic(bool sessions, Visit visit) {
  marks_.assign(history_.keys.size(), {});
  std::vector<std::uint32_t> seen_writer(node_count(), no_transaction);
  for (std::uint32_t t = 0; t < history_.transactions.size() && go_on(t); ++t) {
    const auto reads = reads_of(t);
    keys_read_.clear();
    for (std::uint32_t i = 0; i < reads.size(); ++i) {
      KeyMark& mark = marks_[reads[i].key.value()];
      if (mark.transaction != t) {
        mark = {t, i};
        keys_read_.push_back(reads[i].key);
      } else if (reads[mark.read].writer != reads[i].writer &&
                 reads[mark.read].writer != initial()) {
        // Two versions of one key were read, so each writer is visible and must precede the other.
        // The loop below adds the opposite direction.
        visit(ForcedOrder{reads[mark.read].writer, reads[i].writer, t, reads[i].key});
      }
    }

    for (const OutsideRead& read : reads) {
      if (read.writer == initial() || seen_writer[read.writer] == t) continue;
      seen_writer[read.writer] = t;
      visit_shared_keys(read.writer, keys_read_, [&](Key key) {
        const KeyMark& mark = marks_[key.value()];
        if (mark.transaction != t || reads[mark.read].writer == read.writer) return;
        visit(ForcedOrder{read.writer, reads[mark.read].writer, t, key});
      });
    }
  }

  if (sessions) infer_from_sessions(visit);
}

// With many entries, most of them have an old last writer of a key, and every read would force an
// order for each. But if `t` sees an earlier read of the key, then the writers that this read saw
// already precede its writer. So one order from that writer implies all of theirs.
template <class Visit>
void VisibilityReads::infer_from_clocks(std::uint32_t first_entry, std::uint32_t width,
                                        Visit visit) {
  std::vector<PastRead> past_reads;
  std::vector<std::uint32_t> latest_read(history_.keys.size(), no_transaction);
  for (std::uint32_t t = 0; t < history_.transactions.size() && go_on(t); ++t) {
    const ClockTrees::Clock clock = seen_[t].clock;
    // Only then can the clocks of this block show that a later transaction sees `t`.
    const bool is_traceable = shares_entries_ && is_in_block(t, first_entry, width);
    for (const OutsideRead& read : reads_of(t)) {
      std::uint32_t& latest = latest_read[read.key.value()];
      const PastRead past = visible_read(t, past_reads, latest, first_entry);
      ClockTrees::Clock implied = ClockTrees::zero;
      if (past.reader != no_transaction) {
        implied = seen_[past.reader].clock;
        if (past.writer != read.writer) visit(ForcedOrder{past.writer, read.writer, t, read.key});
      }
      if (is_traceable && read.writer != initial()) {
        past_reads.push_back({t, read.writer, latest});
        latest = static_cast<std::uint32_t>(past_reads.size() - 1);
      }

      // Visit the entries of this block that have a write to the key, and in which `t` has seen
      // more than the earlier read.
      auto it = std::lower_bound(chain_writes_.begin(), chain_writes_.end(),
                                 SessionWrite{read.key, first_entry, 0, 0});
      const auto last = std::lower_bound(it, chain_writes_.end(),
                                         SessionWrite{read.key, first_entry + width, 0, 0});
      while (it != last) {
        const auto ahead = clocks_.next_ahead(clock, implied, it->session - first_entry);
        if (!ahead) break;
        const std::uint32_t entry = first_entry + ahead->entry;
        if (it->session != entry) {
          it = std::partition_point(
              it, last, [&](const SessionWrite& write) { return write.session < entry; });
          if (it == last || it->session != entry) continue;
        }

        const auto next = chain_writes_.begin() +
                          entry_ends_[static_cast<std::size_t>(it - chain_writes_.begin())];
        const std::uint32_t seen = ahead->position;
        const auto end = std::partition_point(
            it, next, [&](const SessionWrite& write) { return write.position <= seen; });
        if (end != it && std::prev(end)->position > ahead->other_position) {
          const std::uint32_t writer = std::prev(end)->transaction;
          if (writer != read.writer && chains_.rank[t] <= chains_.expiry[writer])
            visit(ForcedOrder{writer, read.writer, t, read.key});
        }
        it = next;
      }
    }
  }
}

template <class Visit>
void VisibilityReads::infer_causal(Visit visit, std::size_t clock_nodes_max) {
  lay_out_clocks();

  // If the clocks of all transactions do not fit in memory, process one block of entries at a time.
  std::uint32_t width = chains_.entries;
  for (std::uint32_t first = 0; first < chains_.entries && !stopped_;) {
    if (advance_clocks(first, width, clock_nodes_max)) {
      infer_from_clocks(first, width, visit);
      first += width;
    } else {
      width = std::max((width + 1) / 2, ClockTrees::fanout);
    }
  }
}

template <class Visit>
void VisibilityReads::visit_chain_writers(Visit visit) {
  lay_out_clocks();
  if (!shares_entries_) return;
  for (std::size_t i = 1; i < chain_writes_.size(); ++i) {
    const SessionWrite& first = chain_writes_[i - 1];
    const SessionWrite& second = chain_writes_[i];
    if (first.key == second.key && first.session == second.session &&
        chains_.rank[second.transaction] <= chains_.expiry[first.transaction])
      visit(first.key, first.transaction, second.transaction);
  }
}

template <class Visit>
void VisibilityReads::infer_from_sessions(Visit visit) {
  for (std::uint32_t t = 0; t < history_.transactions.size() && go_on(t); ++t) {
    if (session_before_[t] == no_transaction) continue;
    const std::uint32_t before = session_before_[t];
    for (const OutsideRead& read : reads_of(t)) {
      const SessionWrite bound{read.key, session_[before], position_[before], no_transaction};
      const auto end = std::upper_bound(session_writes_.begin(), session_writes_.end(), bound);
      if (end == session_writes_.begin()) continue;
      const SessionWrite& last = *std::prev(end);
      if (last.key != read.key || last.session != session_[before] ||
          last.transaction == read.writer)
        continue;
      visit(ForcedOrder{last.transaction, read.writer, t, read.key});
    }
  }
}

}  // namespace faultline::transactions
