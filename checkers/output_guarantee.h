// Compares what a program has written under faults with what it owes. Pure.
//
// The guarantees are those of Kafka's documentation ("Message Delivery Semantics"). Records with the same id count as copies of
// one record, and a record that is owed twice has to be there twice.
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
  last_value,  // for each key, the program's last record equals the last record that it owes
};

struct OutputRecord {
  std::string topic;  // empty: a line of standard output
  std::string key;
  std::string id;                     // tells it from the other records of its topic
  std::string value{};                // its beginning, for reports; no comparison uses it
  std::vector<std::size_t> inputs{};  // The record has the ids of the inputs with these numbers. No comparison uses them.

  bool operator==(const OutputRecord& other) const { return topic == other.topic && key == other.key && id == other.id; }
};

struct OutputPromise {
  Guarantee guarantee = Guarantee::at_least_once;
  bool ordered = false;  // the first copies of the records of each key come in the order in which they are owed
  std::span<const OutputRecord> owed{};
  /// Copies beyond these are duplicates. Usually it is the same as `owed`.
  std::span<const OutputRecord> permitted{};
};

/// All are places in a list, in ascending order.
struct OutputDifference {
  std::vector<std::size_t> lost;        // in `owed`. With last_value: the last record of a key that was never written
  std::vector<std::size_t> duplicated;  // in `written`; found under at_least_once too, where they break no promise
  std::vector<std::size_t> unexpected;  // in `written`: no copy of it is permitted; found under at_least_once too
  std::vector<std::size_t> wrong_last;  // in `written`
  std::vector<std::size_t> reordered;   // in `written`: it comes behind a record of its key that is owed later

  bool breaks(Guarantee guarantee) const;
};

/// The records of one key must be in the order of their writing in each list.
OutputDifference compare_output(const OutputPromise& promise, std::span<const OutputRecord> written);

}  // namespace faultline::checkers
