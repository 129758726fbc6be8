// History: what the clients of a queue, a set, a counter, a generator of ids or a bank did, with all values as numbers.
//
// The order of events decides what happened before what. Times only serve to measure latencies.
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
  write,    // its values are the messages or elements, or what it adds to a counter; a transfer has none
  dequeue,  // its values are the messages that it received
  fetch,    // like dequeue, for as many messages as the queue returns at once
  drain,    // like dequeue, until the queue is empty
  read,     // its values are all elements of a set, a count, a new id, or accounts and their balances in turn
  other,    // it does nothing to the object, and only has a number
};

struct Operation {
  Function function = Function::other;
  Outcome outcome = Outcome::indefinite;
  bool is_final = false;     // the test has marked it as made after all faults had healed
  bool found_empty = false;  // the queue had no message for it, which some clients record as a failure
  std::int32_t process = 0;
  std::uint32_t key = 0;      // the object: an index into Names::keys
  std::uint32_t begin = 0;    // the number of its invocation among all events
  std::uint32_t end = never;  // the number of its completion
  std::uint32_t value_count = 0;
  std::size_t first_value = 0;  // in History::values
  Time begun_at{};
  Time ended_at{};

  bool ok() const { return outcome == Outcome::ok; }
};

struct History {
  std::vector<Operation> operations;  // in the order of their invocations
  /// for a counter, the sum of the magnitudes of all adds fits in 63 bits
  std::vector<std::int64_t> values;
  checkers::Names names;
  checkers::Vacuity vacuity;          // as far as it can be counted without a checker
  std::optional<std::int64_t> total;  // the sum of a bank's balances, if the test states it
  /// a bank's accounts, sorted; empty if the test does not state them
  std::vector<std::int64_t> accounts;

  std::span<const std::int64_t> values_of(const Operation& operation) const {
    return std::span(values).subspan(operation.first_value, operation.value_count);
  }
};

}  // namespace faultline::messaging
