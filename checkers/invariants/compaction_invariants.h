// Replicas of a compacted partition hold different records, as each compacts when it likes. What they must agree on is what a
// reader makes of them: the last value of each key, and which transactions are aborted or open. This needs no knowledge of the
// workload, and so holds the internal topics to account too.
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
  std::vector<KeyedRecord> records{};                        // sorted by offset
  std::map<std::int64_t, std::int64_t> open_transactions{};  // first offset by producer
};

/// replicas-differ: below `committed_end` one replica has a record that another has otherwise, or lacks although it is the last
/// value of its key; or a transaction is open on one of them only.
/// Requires: all `replicas` have what is committed.
std::vector<Finding> check_compacted(const Subject& partition, std::span<const CompactedReplica> replicas,
                                     std::int64_t committed_end);

}  // namespace faultline::checkers
