// Offsets: the committed offsets of one group, and the pending offsets of open transactions.
//
// If two commits are for the same partition, the later record in the log wins, regardless of which
// transaction ends first. This agrees with compaction, which keeps the later record.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/topic_partition.h"
#include "broker/coordinator/group/records.h"

namespace faultline::group {

inline constexpr std::int64_t no_transaction = -1;

class Offsets {
 public:
  struct Pending {
    std::int64_t producer_id = 0;
    OffsetValue value;
    bool superseded = false;  // Whether a later, committed record has replaced this offset.
  };
  struct Entry {
    std::optional<OffsetValue> committed;
    std::vector<Pending> pending;  // The pending offsets, in log order.

    /// Returns the value of the last record. Its topic id says which topic the entry belongs to.
    const OffsetValue& latest() const {
      return pending.empty() || (committed && pending.back().superseded) ? *committed
                                                                         : pending.back().value;
    }
  };

  /// `group_id_bytes`: the length of the group id, which is part of each record's key.
  explicit Offsets(std::size_t group_id_bytes) : group_id_bytes_(group_id_bytes) {}

  void put(const TopicPartition& partition, OffsetValue value, std::int64_t producer_id);
  /// Erases the committed and the pending offsets of the partition. Returns: whether there were
  /// any.
  bool erase(const TopicPartition& partition);
  void end_transaction(std::int64_t producer_id, bool committed);

  const std::map<TopicPartition, Entry>& entries() const { return entries_; }
  const Entry* find(const TopicPartition& partition) const;
  /// Returns whether an open transaction has written offsets. Offsets that were erased later still
  /// count.
  bool in_transaction() const { return !transactions_.empty(); }

  std::size_t bytes() const { return bytes_; }
  std::size_t bytes_of(const TopicPartition& partition, const OffsetValue& value,
                       std::int64_t producer_id) const;
  /// Returns the number of bytes that put() would free.
  std::size_t bytes_replaced(const TopicPartition& partition, std::int64_t producer_id) const;

 private:
  void commit(const TopicPartition& partition, Entry& entry, OffsetValue value);

  std::size_t group_id_bytes_;
  std::map<TopicPartition, Entry> entries_;  // Each entry has a committed or a pending offset.
  std::map<std::int64_t, std::set<TopicPartition>> transactions_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::group
