// Replicas of a compacted partition hold different records, because each compacts on its own
// schedule. They must agree on what a reader derives from the records: the last value of each key,
// and which transactions are aborted or open. This check needs no knowledge of the workload, so it
// also covers the internal topics.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// A record with a key. Key and value are digests.
struct KeyedRecord {
  std::int64_t offset = 0;
  std::uint64_t key = 0;
  std::uint64_t value = 0;
  bool tombstone = false;
  bool aborted = false;

  bool operator==(const KeyedRecord&) const = default;
};

struct CompactedReplica {
  std::int32_t node = 0;
  std::int64_t log_start = 0;
  std::int64_t log_end = 0;
  std::vector<KeyedRecord> records{};  // The records, sorted by offset.
  /// The first offset of each producer's open transaction.
  std::map<std::int64_t, std::int64_t> open_transactions{};
};

/// Reports replicas-differ if, below `committed_end`, two replicas have different records at an
/// offset, or one lacks the last value of a key. Also reports it if a transaction is open on only
/// one of them.
/// Requires: all `replicas` have replicated the log up to `committed_end`.
std::vector<Finding> check_compacted(const Subject& partition,
                                     std::span<const CompactedReplica> replicas,
                                     std::int64_t committed_end);

}  // namespace faultline::checkers
