// Compares what a program has written under faults with its expected output. Pure.
//
// The guarantees are those of Kafka's documentation ("Message Delivery Semantics"). Records with
// the same id count as copies of one record, and a record that is expected twice has to be there
// twice.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace faultline::checkers {

enum class Guarantee : std::uint8_t {
  at_least_once,
  exactly_once,
  last_value,  // for each key, the program's last record equals the last expected record
};

struct OutputRecord {
  std::string topic;  // empty: a line of standard output
  std::string key;
  std::string id;                     // distinguishes the record from the other records of its topic
  std::string value{};                // the start of the value, for reports; no comparison uses it
  std::vector<std::size_t> inputs{};  // The record has the ids of the inputs with these numbers. No comparison uses them.

  bool operator==(const OutputRecord& other) const { return topic == other.topic && key == other.key && id == other.id; }
};

struct OutputPromise {
  Guarantee guarantee = Guarantee::at_least_once;
  bool ordered = false;  // the first copies of each key's records come in the expected order
  std::span<const OutputRecord> owed{};
  /// Copies beyond those in this list are duplicates. The list is usually the same as `owed`.
  std::span<const OutputRecord> permitted{};
};

/// Each member holds indices into a list, in ascending order.
struct OutputDifference {
  std::vector<std::size_t> lost;        // in `owed`. With last_value: the last record of a key that was never written
  std::vector<std::size_t> duplicated;  // in `written`; found under at_least_once too, where they break no promise
  std::vector<std::size_t> unexpected;  // in `written`: no copy of it is permitted; found under at_least_once too
  std::vector<std::size_t> wrong_last;  // in `written`
  /// in `written`: records that come after a record of the same key that is expected later
  std::vector<std::size_t> reordered;

  bool breaks(Guarantee guarantee) const;
};

/// In each list, the records of one key must be in the order in which they were written.
OutputDifference compare_output(const OutputPromise& promise, std::span<const OutputRecord> written);

}  // namespace faultline::checkers
