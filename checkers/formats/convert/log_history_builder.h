// The state that both log converters need to build a LogHistory: a recorder, the operations in
// progress, and the partitions.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <unordered_map>

#include "checkers/formats/convert/fault_collector.h"
#include "checkers/formats/convert/pairing.h"
#include "checkers/formats/convert/to_log.h"
#include "checkers/formats/names.h"

namespace faultline::formats {

class LogHistoryBuilder {
 public:
  checkers::HistoryRecorder& recorder() { return recorder_; }
  const checkers::LogHistory& history() const { return recorder_.history(); }
  const checkers::LogOperation& operation(checkers::OperationId id) const {
    return history().operations[id.value()];
  }

  checkers::PartitionIndex partition(std::string_view name) {
    if (!history().partitions.empty() && history().partitions[last_.value()] == name) return last_;
    const auto found = partitions_.find(name);
    if (found != partitions_.end()) return last_ = found->second;
    last_ = recorder_.partition(name);
    partitions_.emplace(std::string(name), last_);
    return last_;
  }

  /// Returns the number of the next operation.
  std::uint32_t next() const { return static_cast<std::uint32_t>(history().operations.size()); }
  Pairing& pairing() { return pairing_; }

  /// Checks that one more event of maximum size cannot overflow the history's 32-bit indices.
  /// Errors: the history is too long.
  Result<> make_room(const EventReader& reader) const {
    constexpr std::size_t most = std::numeric_limits<std::uint32_t>::max() - max_form_bytes;
    if (history().event_count < most && history().records.size() < most) return {};
    return reader.error("the history is too long: more than 4 billion events or records");
  }

 private:
  checkers::HistoryRecorder recorder_;
  Pairing pairing_;
  std::unordered_map<std::string, checkers::PartitionIndex, TextHash, std::equal_to<>> partitions_;
  checkers::PartitionIndex last_{0};
};

/// Returns the last send event of a history, or 0 if it has none. Jepsen's workload reads
/// everything once more after the last send. No field marks these reads, so they are recognised by
/// their order.
std::uint32_t last_event_of_sends(const checkers::LogHistory& history);

/// Returns the outcome for a completion's type.
inline checkers::Outcome outcome_of(EventType type) {
  if (type == EventType::ok) return checkers::Outcome::ok;
  return type == EventType::fail ? checkers::Outcome::fail : checkers::Outcome::indefinite;
}

}  // namespace faultline::formats
