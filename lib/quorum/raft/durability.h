// Durability: which part of the core's state is certainly on the disk. The driver writes and syncs
// in the background, and reports sequence numbers.
//
// The log's durable part ends before the first entry that is not known to be synced. The pending
// ranges are kept in log order. That can differ from write order, because an installed snapshot may
// be written after the entries that follow it.
#pragma once

#include <cstdint>
#include <deque>

#include "quorum/raft/types.h"

namespace faultline::raft {

class Durability {
 public:
  /// Everything up to `end` is durable at the start.
  explicit Durability(Index end) : end_(end) {}

  /// Returns the sequence number for the writes of the current step.
  std::uint64_t begin_write() { return ++issued_; }
  void hard_state_written(std::uint64_t sequence) { hard_state_ = sequence; }
  void appended(Index first, Index last, std::uint64_t sequence);
  void truncated_to(Index index);
  /// Records the installation of a snapshot that covers the entries up to `last`. The existing
  /// entries up to `valid` already match the snapshot.
  void installed(Index valid, Index last, bool keep_log, std::uint64_t sequence);

  /// Requires: sequence was issued.
  void persisted(std::uint64_t sequence);

  bool hard_state_durable() const { return hard_state_ <= persisted_; }
  /// Everything up to here is durable.
  Index log_end() const { return pending_.empty() ? end_ : before(pending_.front().first); }

 private:
  struct Range {
    Index first;
    Index last;
    std::uint64_t sequence;
  };

  Index end_;  // The end of the log, whether or not it is durable.
  std::deque<Range> pending_;
  std::uint64_t issued_ = 0;
  std::uint64_t persisted_ = 0;
  std::uint64_t hard_state_ = 0;
};

}  // namespace faultline::raft
