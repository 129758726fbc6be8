// What the clients have achieved since the end of an episode of faults. A run asks that fifty times
// a second, so each update looks only at the operations that are new or were still open.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "checkers/history.h"
#include "harness/systems/kafka/liveness_failure.h"

namespace faultline::harness {

class RecentWork {
 public:
  /// Only operations that begin at `since` or later count. Requires: `history` outlives this.
  RecentWork(const checkers::LogHistory& history, Time since);

  void update();
  bool has_written() const { return has_written_; }
  /// Returns how many groups have made a successful commit.
  std::size_t committing_groups() const { return groups_.size(); }
  bool has_committed(std::string_view group) const;
  /// Returns whether a write to the partition had succeeded by then.
  bool has_written_to(checkers::PartitionIndex partition, Time by) const;

  /// Returns a failure if no write has succeeded, and one has failed after `overdue` or has been
  /// waiting since then.
  LivenessFailure refused_writes(Time overdue) const;

 private:
  const checkers::LogHistory& history_;
  std::size_t first_;  // The indices of the first operation that counts, and of the next new one.
  std::size_t next_ = 0;
  std::vector<std::size_t> open_;
  bool has_written_ = false;
  std::set<std::uint32_t> groups_;
};

}  // namespace faultline::harness
