// Compares a program's output under faults with its expected output. The code does no I/O.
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
  last_value,  // The output has the expected keys, and each ends with its last expected record.
};

struct OutputRecord {
  std::string topic;  // The topic is empty for a line of standard output.
  std::string key;
  std::string id;       // The id distinguishes the record from the other records of its topic.
  std::string value{};  // The start of the value. It appears in reports and is never compared.
  /// The numbers of the inputs whose ids appear in this record. Comparisons ignore this field.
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
  /// The records that may appear, usually the same as `required`. Any further copy is a duplicate.
  std::span<const OutputRecord> permitted{};
};

/// Each member holds indices into a list, in ascending order.
struct OutputDifference {
  /// The lost records, as indices into `required`. With `last_value`, a record is lost if it is the
  /// last one of its key and the program never wrote that key.
  std::vector<std::size_t> lost;
  /// The duplicates, as indices into `written`. They are also listed under at_least_once, where
  /// they break no promise.
  std::vector<std::size_t> duplicated;
  /// The records that are not in `permitted`, as indices into `written`. They are also listed under
  /// `at_least_once`. With `last_value`, they are the last records of keys that are not permitted.
  std::vector<std::size_t> unexpected;
  /// The records that leave their key with the wrong final value, as indices into `written`.
  std::vector<std::size_t> wrong_last;
  /// The records that were written too late relative to another record with the same key, as
  /// indices into `written`.
  std::vector<std::size_t> reordered;

  bool breaks(Guarantee guarantee) const;
};

/// In each list, the records of one key must be in the order in which they were written.
OutputDifference compare_output(const OutputPromise& promise,
                                std::span<const OutputRecord> written);

}  // namespace faultline::checkers
