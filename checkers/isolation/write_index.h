// Maps each value to its writer. Each key has a hash table, and all tables share one array.
//
// A key uses direct addressing if its values are small and dense, like the values from generators
// (1, 2, 3, ...). Other keys use open addressing. In both cases a key's slots are adjacent, so that
// the keys in use stay in the cache.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/isolation/transaction_history.h"

namespace faultline::transactions {

inline constexpr std::uint32_t no_operation = 0xffff'ffffu;
inline constexpr std::uint32_t no_transaction = 0xffff'ffffu;

/// A value's only write.
struct Write {
  std::uint32_t value = 0;
  /// An index into TransactionHistory::operations, or no_operation for a free slot.
  std::uint32_t operation = no_operation;
  std::uint32_t transaction_and_final = 0;
  /// For an append, its position in the longest list read, plus one, or 0 if that list does not
  /// contain it. The field is otherwise free for other uses.
  std::uint32_t position = 0;

  std::uint32_t transaction() const { return transaction_and_final >> 1; }
  /// Returns whether this is the transaction's last write to the key, and thus the version that it
  /// installs.
  bool is_final() const { return (transaction_and_final & 1u) != 0; }
};

class WriteIndex {
 public:
  WriteIndex(const TransactionHistory& history, Workload workload);

  /// Returns the write of `value` to `key`, or nullptr. Requires: the key is usable.
  Write* find(Key key, Value value);
  const Write* find(Key key, Value value) const {
    return const_cast<WriteIndex*>(this)->find(key, value);
  }

  /// Returns the slots of `key`: all its writes, mixed with free slots. Their order depends only on
  /// the values.
  std::span<Write> slots_of(Key key);
  std::span<const Write> slots_of(Key key) const {
    return const_cast<WriteIndex*>(this)->slots_of(key);
  }

  /// Slots can be accessed by number. The numbers are below slot_count() and include free slots.
  std::uint32_t slot_count() const { return static_cast<std::uint32_t>(slots_.size()); }
  std::uint32_t slot_of(const Write& write) const {
    return static_cast<std::uint32_t>(&write - slots_.data());
  }
  const Write& slot(std::uint32_t number) const { return slots_[number]; }

  /// Returns false for a key that breaks the workload's rules, because a value was written twice or
  /// an operation belongs to the other workload. Such a key cannot be checked.
  bool usable(Key key) const { return rows_[key.value()].layout != Layout::unusable; }
  /// Returns why the first unusable key was rejected, or an empty string if all keys are usable.
  const std::string& flaw() const { return flaw_; }
  std::uint64_t unusable_keys() const { return unusable_keys_; }

 private:
  enum class Layout : std::uint8_t { direct, hashed, unusable };
  struct Row {
    std::size_t base = 0;
    std::uint32_t slots = 0;
    std::uint32_t least = 0;  // The smallest value, where direct addressing starts.
    Layout layout = Layout::direct;
  };
  struct Range;

  void measure(const TransactionHistory& history, Workload workload, std::vector<Range>& ranges);
  void lay_out(const std::vector<Range>& ranges);
  void fill(const TransactionHistory& history);
  void reject(Key key, const std::string& flaw);
  std::uint32_t probe(const Row& row, std::uint32_t value) const;

  std::vector<Row> rows_;  // One row for each key.
  std::vector<Write> slots_;
  std::string flaw_;
  std::uint64_t unusable_keys_ = 0;
};

}  // namespace faultline::transactions
