// A History records the client operations on a queue, a set, a counter, an id generator or a bank.
// All values are numbers.
//
// The order of events, not their times, determines precedence. Times are used only to measure
// latencies.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <vector>

#include "base/time.h"
#include "checkers/history.h"
#include "checkers/sentence.h"
#include "checkers/verdict.h"

namespace faultline::messaging {

using checkers::Outcome;

/// The end of an operation that has no completion.
inline constexpr std::uint32_t never = std::numeric_limits<std::uint32_t>::max();
/// The balance of an account for which a read returned nil.
inline constexpr std::int64_t no_balance = std::numeric_limits<std::int64_t>::min();

enum class Function : std::uint8_t {
  /// The values are the messages, the elements, or the amount added to a counter. A transfer has no
  /// values.
  write,
  dequeue,  // The values are the received messages.
  fetch,    // Dequeues as many messages as the queue returns at once.
  drain,    // Dequeues until the queue is empty.
  /// The values are all elements of a set, a count, a new id, or alternating accounts and balances.
  read,
  other,  // The operation does not affect the object, and only takes an operation number.
};

struct Operation {
  Function function = Function::other;
  Outcome outcome = Outcome::indefinite;
  /// Whether the test marked the operation as running after all faults had healed.
  bool is_final = false;
  /// Whether the queue had no message to return. Some clients record this as a failure.
  bool found_empty = false;
  std::int32_t process = 0;
  std::uint32_t key = 0;      // The operation's object, as an index into Names::keys.
  std::uint32_t begin = 0;    // The event number of the invocation.
  std::uint32_t end = never;  // The event number of the completion.
  std::uint32_t value_count = 0;
  std::size_t first_value = 0;  // An index into History::values.
  Time begun_at{};
  Time ended_at{};

  bool ok() const { return outcome == Outcome::ok; }
};

struct History {
  std::vector<Operation> operations;  // The operations in invocation order.
  /// The values of all operations. For a counter, the magnitudes of all adds sum to less than 2^63.
  std::vector<std::int64_t> values;
  checkers::Names names;
  checkers::Vacuity vacuity;          // The vacuity counts that can be computed without a checker.
  std::optional<std::int64_t> total;  // The sum of a bank's balances, if the test states it.
  /// A bank's accounts in sorted order. The list is empty if the test does not specify them.
  std::vector<std::int64_t> accounts;

  std::span<const std::int64_t> values_of(const Operation& operation) const {
    return std::span(values).subspan(operation.first_value, operation.value_count);
  }
};

}  // namespace faultline::messaging
