// An Object is a checker's view of one queue, set, counter, generator or bank in a history. It also
// receives the checker's results.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/finding_list.h"
#include "checkers/flat_index.h"
#include "checkers/messaging/check.h"

namespace faultline::messaging {

namespace anomaly = checkers::anomaly;
using checkers::Finding;
using checkers::no_row;
using checkers::say;
using checkers::Sentence;

/// What the checker has found in all objects so far.
struct Results {
  checkers::FindingList findings;
  Report report{};
  std::vector<Duration> stable_latencies{};
  std::vector<Duration> lost_latencies{};
  /// The number of undecided objects. The verdict holds the reason for the first of them.
  std::uint64_t doubts = 0;
  /// Counts the sums tried for final counts, to bound the work on all counters together.
  std::size_t sums_tried = 0;
  bool tested = false;  // Whether any object could have shown an anomaly.
};

struct Object {
  const History& history;
  std::uint32_t key;
  /// The object's operations, as ascending indices into the history.
  std::span<const std::uint32_t> operations;
  Results& results;

  const Operation& at(std::uint32_t index) const { return history.operations[index]; }
  std::span<const std::int64_t> values(std::uint32_t index) const {
    return history.values_of(at(index));
  }
  /// Returns the object's successful reads in invocation order.
  std::vector<std::uint32_t> ok_reads() const;
  /// Returns the last final read of each process among `reads`. Earlier final reads do not count,
  /// because a process repeats them while its node catches up.
  std::vector<std::uint32_t> final_among(std::span<const std::uint32_t> reads) const;

  /// Counts an instance of the anomaly `name`. `make()` returns its witness and sentence.
  template <class Make>
  void found(std::string_view name, Make make) const {
    results.findings.add(name, [&] { return about_it(make()); });
  }
  /// Makes the verdict `unknown`, unless there is a failure.
  void doubt(const std::string& reason) const;
  void count(std::string_view name, std::uint64_t more) const;
  /// Adds this object's message counts to the verdict's `impact` and `vacuity`. `read` is the
  /// number of acknowledged messages that a client has received.
  void count_messages(const checkers::Loss& loss, std::uint64_t read) const;
  /// Returns a value as it is written in the file.
  Sentence named(std::int64_t value) const;

 private:
  /// Adds this object's name, if it has one, to the finding.
  Finding about_it(Finding finding) const;
};

inline checkers::part::Operation op(std::uint32_t index) { return {index}; }

/// Holds one Row for each distinct value, in order of first lookup. A Row must have a member
/// `value`.
template <class Row>
class ValueTable {
 public:
  /// The reference is valid until the next call.
  Row& operator[](std::int64_t value) {
    const std::uint32_t known =
        index_.find(hash(value), [&](std::uint32_t row) { return rows_[row].value == value; });
    if (known != no_row) return rows_[known];
    index_.insert(hash(value), static_cast<std::uint32_t>(rows_.size()),
                  [&](std::uint32_t row) { return hash(rows_[row].value); });
    return rows_.emplace_back(Row{.value = value});
  }
  std::span<const Row> rows() const { return rows_; }

 private:
  static std::uint64_t hash(std::int64_t value) {
    return checkers::FlatIndex::hash(0, static_cast<std::uint64_t>(value));
  }

  checkers::FlatIndex index_;
  std::vector<Row> rows_;
};

/// queues.cc
void check_total_queue(const Object& queue);
void check_unordered_queue(const Object& queue);
/// sets.cc
void check_set(const Object& set);
void check_set_full(const Object& set);
/// counters.cc
void check_counter(const Object& counter);
void check_final_counts(const Object& counter);
/// unique_ids.cc
void check_unique_ids(const Object& generator);
/// bank.cc
void check_bank(const Object& bank);

}  // namespace faultline::messaging
