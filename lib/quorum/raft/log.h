// Log: the part of the log that is in memory, which is everything after the discarded entries.
//
// A metadata log is short between two snapshots, so all of it stays here: terms are looked up and
// followers are served without a disk read, and the core stays pure. Payloads are shared slices.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "quorum/raft/types.h"

namespace faultline::raft {

class Log {
 public:
  Log() = default;
  /// Creates a log that begins after `base`. Requires: `entries` are consecutive and begin right
  /// after `base`.
  Log(Position base, std::vector<Entry> entries);

  /// The last entry, or base() if there is none.
  Position last() const { return entries_.empty() ? base_ : entries_.back().at; }
  /// Returns the position of the last discarded entry, whose term is still known.
  Position base() const { return base_; }
  bool empty() const { return entries_.empty(); }

  /// Returns nothing if `index` is before base() or after last().
  std::optional<Term> term_at(Index index) const;
  bool has(const Position& position) const { return term_at(position.index) == position.term; }
  /// Requires: base().index < index <= last().index.
  const Entry& at(Index index) const;

  /// Returns the greatest position with index <= bound.index and term <= bound.term, or base() if
  /// there is none.
  Position last_not_after(const Position& bound) const;

  /// Returns the entries [first, last], up to `max_bytes` but at least one entry. Requires: `first`
  /// is in the log.
  std::vector<Entry> read(Index first, Index last, std::size_t max_bytes) const;

  /// Requires: entry.at.index directly follows last(), and the entry's term is not lower.
  void append(Entry entry);
  /// Requires: base().index <= index.
  void truncate_to(Index index);
  /// Drops entries up to `index`. Requires: base().index <= index <= last().index.
  void discard_to(Index index);
  /// Drops all entries. The log then begins after `base`.
  void reset(Position base);

 private:
  Position base_;
  std::deque<Entry> entries_;
};

}  // namespace faultline::raft
