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
  last_value,  // For each key, the program's last record equals the last expected record.
};

struct OutputRecord {
  std::string topic;  // The topic is empty for a line of standard output.
  std::string key;
  std::string id;       // The id distinguishes the record from the other records of its topic.
  std::string value{};  // The start of the value. It appears in reports and is never compared.
  /// The record has the ids of the inputs with these numbers. No comparison uses them.
  std::vector<std::size_t> inputs{};

  bool operator==(const OutputRecord& other) const {
    return topic == other.topic && key == other.key && id == other.id;
  }
};

struct OutputPromise {
  Guarantee guarantee = Guarantee::at_least_once;
  /// Whether the first copies of each key's records must come in the expected order.
  bool ordered = false;
  std::span<const OutputRecord> required{};
  /// Copies beyond those in this list are duplicates. The list is usually the same as `required`.
  std::span<const OutputRecord> permitted{};
};

/// Each member holds indices into a list, in ascending order.
struct OutputDifference {
  /// The lost records, as indices into `required`. With last_value, this lists the last record of
  /// each key that was never written.
  std::vector<std::size_t> lost;
  /// The duplicates, as indices into `written`. They are also listed under at_least_once, where
  /// they break no promise.
  std::vector<std::size_t> duplicated;
  /// The records of which no copy is permitted, as indices into `written`. They are also listed
  /// under at_least_once.
  std::vector<std::size_t> unexpected;
  /// The wrong last records of keys, as indices into `written`.
  std::vector<std::size_t> wrong_last;
  /// The records that follow a record with the same key although they should precede it, as indices
  /// into `written`.
  std::vector<std::size_t> reordered;

  bool breaks(Guarantee guarantee) const;
};

/// In each list, the records of one key must be in the order in which they were written.
OutputDifference compare_output(const OutputPromise& promise,
                                std::span<const OutputRecord> written);

}  // namespace faultline::checkers
