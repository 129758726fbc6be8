// The plain data that a page shows about a consumer group and about the transactions in one
// partition.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "checkers/history.h"

namespace faultline::reports {

/// The time during which a member believed that it owned a partition.
struct Ownership {
  std::string partition{};
  std::string member{};
  /// The generation or the member epoch of KIP-848, or -1 if it is unknown.
  std::int32_t generation = -1;
  Time begin{};
  Time end{};
  bool offending = false;  // Whether the assignment is part of the witness.
};

/// A member's commit or fetch of a partition's committed offset.
struct GroupOffset {
  std::string partition{};
  std::string member{};
  std::int32_t generation = -1;
  Time at{};  // The time at which the operation ended.
  std::int64_t offset = checkers::no_offset;
  std::uint32_t operation = 0;  // The operation's index in the history.
  checkers::Outcome outcome = checkers::Outcome::ok;
  bool fetched = false;
  bool offending = false;
};

/// The consumer group that a finding is about, as its members saw it.
struct GroupTimeline {
  std::string name{};  // The name is empty if the finding is not about a group.
  std::vector<Ownership> owners{};
  std::vector<GroupOffset> offsets{};
};

/// A batch that a leader appended.
struct LogBatch {
  enum class Kind : std::uint8_t { plain, transactional, commit_marker, abort_marker };

  Time appended{};
  std::optional<Time> removed{};  // The time at which a leader was found to lack the batch.
  std::int64_t first = 0;         // `first` and `last` are the offsets of the batch's records.
  std::int64_t last = 0;
  Kind kind = Kind::plain;
  std::int64_t producer = -1;
  std::int16_t epoch = -1;  // The producer's epoch.
  /// These fields describe the transaction that sent the batch: its client, its index in the
  /// history, and the outcome that the client saw. They are empty if the history has no such
  /// transaction.
  std::string sender{};
  std::optional<std::uint32_t> operation{};
  checkers::Outcome told = checkers::Outcome::indefinite;
};

/// The offsets of a partition's leader from `at` on.
struct LeaderOffsets {
  Time at{};
  std::int64_t last_stable = 0;
  std::int64_t watermark = 0;
  std::int64_t end = 0;

  bool operator==(const LeaderOffsets&) const = default;
};

/// A poll that is part of a finding's witness.
struct OffendingRead {
  Time at{};
  std::string reader{};
  std::vector<std::int64_t> offsets{};  // The returned offsets, in ascending order.
};

/// The leaders' view of the partition that a transaction finding is about. `batches` and `leader`
/// are in chronological order.
struct TransactionTimeline {
  std::string partition{};  // The name is empty if the finding is not about a transaction.
  std::int64_t offset = 0;  // The offset that the finding is about.
  std::vector<LogBatch> batches{};
  std::vector<LeaderOffsets> leader{};
  std::vector<OffendingRead> reads{};
};

}  // namespace faultline::reports
