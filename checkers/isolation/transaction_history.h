// A history of multi-key transactions. It records what each client requested, what it received, and
// the invocation and completion events.
//
// The layout is flat so that 10 million transactions fit in memory: transactions, micro-operations
// and the elements of list reads are three arrays of 28-, 12- and 4-byte entries. Keys and values
// are 32-bit codes. An integer below 2^31 is its own code. Every other value (text, negative and
// large numbers) is stored once in a table of texts, and its code gives its index in that table.
// Order is by event index, never by time. A transaction without a completion, or with an indefinite
// one, may have taken effect at any moment after its invocation, or never.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/strong.h"
#include "checkers/history.h"
#include "checkers/rules.h"

namespace faultline::transactions {

namespace anomaly = checkers::anomaly;

struct KeyTag;
/// A key of the history: an index into TransactionHistory::keys.
using Key = Strong<KeyTag, std::uint32_t>;
struct ValueTag;
/// The code of a value.
using Value = Strong<ValueTag, std::uint32_t>;

/// Codes from here on are texts: TransactionHistory::texts[code - first_text].
inline constexpr std::uint32_t first_text = 0x8000'0000u;
/// The value of a register before the first write.
inline constexpr Value nil{std::numeric_limits<std::uint32_t>::max()};

/// The kind of object that each key of a history holds.
enum class Workload : std::uint8_t { list_append, rw_register };

enum class Function : std::uint8_t {
  append,         // Appends a value to a list.
  write,          // Sets a register.
  read_list,      // Reads a list, which may be empty.
  read_register,  // Reads a register's value, which may be nil.
  read_unknown,   // A read with an unknown result, in an indefinite or failed transaction.
};

struct MicroOperation {
  std::uint32_t key_and_function = 0;
  /// A value, or the index of a list's first element in TransactionHistory::elements.
  std::uint32_t argument = 0;
  std::uint32_t count = 0;  // The number of elements in the list.

  Key key() const { return Key(key_and_function >> function_bits); }
  Function function() const {
    return static_cast<Function>(key_and_function & ((1u << function_bits) - 1));
  }
  /// Returns the value of an append, a write or a read_register.
  Value value() const { return Value(argument); }
  bool is_write() const { return function() == Function::append || function() == Function::write; }

  static constexpr unsigned function_bits = 3;
};

struct Transaction {
  std::int32_t process = 0;
  std::uint32_t invoke_index = 0;
  std::uint32_t completion_index = checkers::no_event;
  std::uint32_t first = 0;   // The index of the transaction's first micro-operation.
  std::uint32_t source = 0;  // The index of the transaction's operation in the source file.
  std::uint32_t count = 0;   // The number of micro-operations.
  checkers::Outcome outcome = checkers::Outcome::indefinite;
};

struct TransactionHistory {
  std::vector<std::string> keys;
  std::vector<std::string> texts;
  std::vector<Transaction> transactions;  // The transactions, in order of invocation.
  std::vector<MicroOperation> operations;
  std::vector<std::uint32_t> elements;  // The value codes of all lists that were read.
  std::uint32_t event_count = 0;  // Event indices are dense from 0, and each is used at most once.
  /// This is false for formats that record sessions but no time. Then only the order within a
  /// process is meaningful.
  bool has_realtime = true;
  /// For each key, the value that the file uses for the version before the first write. May be
  /// empty. Micro-operations call that version nil.
  std::vector<Value> initial;

  std::span<const MicroOperation> operations_of(std::uint32_t transaction) const {
    const Transaction& t = transactions[transaction];
    return std::span(operations).subspan(t.first, t.count);
  }
  /// Returns the result of a read_list.
  std::span<const std::uint32_t> list_of(const MicroOperation& read) const {
    return std::span(elements).subspan(read.argument, read.count);
  }
  std::string_view key_name(Key key) const { return keys[key.value()]; }
  /// Formats a value as a number such as "17", as "nil", or as its original text.
  std::string value_text(Value value) const;
  Value initial_of(Key key) const { return initial.empty() ? nil : initial[key.value()]; }
  /// Formats a register's version as it appears in the source file.
  std::string version_text(Key key, Value value) const {
    return value_text(value == nil ? initial_of(key) : value);
  }
};

struct TransactionIdTag;
/// A transaction of a builder: the index it has in TransactionHistory::transactions.
using TransactionId = Strong<TransactionIdTag, std::uint32_t>;

/// Builds a history from events in their order. A transaction's micro-operations are added right
/// before it is completed:
///
///     const TransactionId id = builder.invoke(process, source);  // At the invocation.
///     builder.append(key, value);                                // At the completion.
///     builder.read_list(other, elements);
///     builder.complete(id, checkers::Outcome::ok);
///
/// If the history exceeds the 32-bit indices, the builder becomes `full()`. It then ignores all
/// further input, and the history ends there.
class TransactionHistoryBuilder {
 public:
  /// Returns the key called `name`. The same name always gives the same key.
  Key key(std::string_view name);
  Value value(std::int64_t number);
  /// Returns the code of a value that is not an integer. Texts that print the same are one value.
  Value value(std::string_view text);

  /// Records the start of a transaction as the next event. `source` is the index of the operation
  /// in its file.
  TransactionId invoke(std::int32_t process, std::uint32_t source);

  void append(Key key, Value value) { add(Function::append, key, value.value(), 0); }
  void write(Key key, Value value) { add(Function::write, key, value.value(), 0); }
  void read_list(Key key, std::span<const Value> list);
  /// `value` may be `nil`.
  void read_register(Key key, Value value) { add(Function::read_register, key, value.value(), 0); }
  void read_unknown(Key key) { add(Function::read_unknown, key, /*argument=*/0, /*count=*/0); }

  /// Records the end of a transaction as the next event. The transaction gets the micro-operations
  /// added since the previous transaction ended.
  /// Requires: `id` is in progress.
  void complete(TransactionId id, checkers::Outcome outcome);
  /// Like complete, but records no event. Use it when the history ends without an outcome for `id`.
  /// Requires: `id` is in progress.
  void leave_open(TransactionId id);

  bool full() const { return full_; }
  void set_has_realtime(bool has_realtime) { history_.has_realtime = has_realtime; }

  const TransactionHistory& history() const { return history_; }
  /// Returns the history. Unfinished transactions stay open and have no micro-operations.
  TransactionHistory take() &&;

 private:
  void add(Function function, Key key, std::uint32_t argument, std::uint32_t count);
  void finish(TransactionId id, checkers::Outcome outcome);

  TransactionHistory history_;
  std::unordered_map<std::string, Key> key_ids_;
  std::unordered_map<std::string, Value> text_ids_;
  /// The index of the first micro-operation of the next transaction to end.
  std::uint32_t first_ = 0;
  bool full_ = false;
};

}  // namespace faultline::transactions
