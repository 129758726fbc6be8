// What a page shows of a consumer group and of the transactions in one partition, as plain data.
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
  std::int32_t generation = -1;  // or the member epoch of KIP-848; -1: not known
  Time begin{};
  Time end{};
  bool offending = false;  // the assignment is part of the witness
};

/// A member committed an offset of a partition, or fetched the committed one.
struct GroupOffset {
  std::string partition{};
  std::string member{};
  std::int32_t generation = -1;
  Time at{};  // when the operation ended
  std::int64_t offset = checkers::no_offset;
  std::uint32_t operation = 0;  // its index in the history
  checkers::Outcome outcome = checkers::Outcome::ok;
  bool fetched = false;
  bool offending = false;
};

/// The consumer group that a finding is about, as its members saw it.
struct GroupStory {
  std::string name{};  // empty if the finding is not about a group
  std::vector<Ownership> owners{};
  std::vector<GroupOffset> offsets{};
};

/// A batch that a leader appended.
struct LogBatch {
  enum class Kind : std::uint8_t { plain, transactional, commit_marker, abort_marker };

  Time appended{};
  std::optional<Time> removed{};  // when a leader turned out not to have it
  std::int64_t first = 0;         // offsets
  std::int64_t last = 0;
  Kind kind = Kind::plain;
  std::int64_t producer = -1;
  std::int16_t epoch = -1;  // the producer's epoch
  /// The transaction of the history that sent it, and what its client was told. Empty if the history has none.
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

/// A poll of the witness.
struct OffendingRead {
  Time at{};
  std::string reader{};
  std::vector<std::int64_t> offsets{};  // the returned offsets, ascending
};

/// The partition that a finding about a transaction concerns, as its leaders had it. `batches` and `leader` are in order of time.
struct TransactionStory {
  std::string partition{};  // empty if the finding is not about a transaction
  std::int64_t offset = 0;  // the offset that the finding is about
  std::vector<LogBatch> batches{};
  std::vector<LeaderOffsets> leader{};
  std::vector<OffendingRead> reads{};
};

}  // namespace faultline::reports
