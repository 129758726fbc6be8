#include "app/servers/kafka/input_offsets.h"

#include <algorithm>

namespace faultline::harness {
namespace {

std::size_t count_before(const std::vector<std::int64_t>& offsets, std::int64_t end) {
  return static_cast<std::size_t>(std::ranges::lower_bound(offsets, end) - offsets.begin());
}

}  // namespace

void InputOffsets::read_new_input() {
  for (; inputs_read_ < trace_.input.size(); ++inputs_read_) {
    const FedRecord& record = trace_.input[inputs_read_];
    if (!record.has_offset()) continue;
    std::vector<std::int64_t>& offsets = offsets_[record.receipt.queue];
    // A truncated record will not be delivered again, so it counts as acknowledged.
    const std::int64_t offset = record.is_truncated ? -1 : record.receipt.position;
    offsets.insert(std::ranges::upper_bound(offsets, offset), offset);
  }
}

/// Returns whether the process is still running, or has exited successfully on its own.
bool InputOffsets::keeps_records(std::size_t start) const {
  const ProgramStart& process = trace_.starts[start];
  return !process.ended || (process.exit && process.exit->succeeded() && !process.terminated);
}

// A process that has skipped to the end will never commit the earlier records, and never read them.
std::int64_t InputOffsets::acknowledged_offset(const std::string& partition) const {
  std::int64_t offset = wire_.committed_offset(partition);
  for (const OffsetReset& reset : wire_.resets) {
    if (reset.partition == partition && keeps_records(reset.start))
      offset = std::max(offset, reset.offset);
  }
  return offset;
}

std::int64_t InputOffsets::delivered_offset(const std::string& partition) const {
  std::int64_t offset = acknowledged_offset(partition);
  for (const auto& [reader, position] : wire_.positions) {
    if (reader.second == partition && keeps_records(reader.first))
      offset = std::max({offset, position.next, position.received});
  }
  return offset;
}

InputProgress InputOffsets::shared_progress(const std::string& partition) const {
  InputProgress own;
  Receipt receipt{partition};
  for (const std::int64_t offset : offsets_.at(partition)) {
    receipt.position = offset;
    const bool is_finished = offset < 0 || wire_.shares.is_finished(receipt);
    if (is_finished) ++own.acknowledged;
    if (is_finished || wire_.shares.is_held(receipt, trace_)) ++own.delivered;
  }
  return own;
}

InputProgress InputOffsets::progress() {
  read_new_input();
  InputProgress sum;
  for (const auto& [partition, offsets] : offsets_) {
    const InputProgress own =
        wire_.shares.reads(partition)
            ? shared_progress(partition)
            : InputProgress{.delivered = count_before(offsets, delivered_offset(partition)),
                            .acknowledged = count_before(offsets, acknowledged_offset(partition))};
    sum.queued += offsets.size();
    sum.delivered += own.delivered;
    sum.acknowledged += own.acknowledged;
    sum.longest_backlog = std::max(sum.longest_backlog, offsets.size() - own.acknowledged);
  }
  return sum;
}

std::size_t InputOffsets::records_before(const std::map<std::string, std::int64_t>& offsets) {
  read_new_input();
  std::size_t count = 0;
  for (const auto& [partition, end] : offsets) {
    if (offsets_.contains(partition)) count += count_before(offsets_.at(partition), end);
  }
  return count;
}

std::vector<std::string> InputOffsets::unread_partitions() {
  read_new_input();
  std::vector<std::string> unread;
  for (const auto& [partition, offsets] : offsets_) {
    if (!wire_.has_fetched_from(partition)) unread.push_back(partition);
  }
  return unread;
}

bool InputOffsets::begins_at_end() {
  read_new_input();
  return std::ranges::any_of(wire_.positions, [this](const auto& entry) {
    const auto& [start, partition] = entry.first;
    return start == 0 && offsets_.contains(partition) &&
           entry.second.first > offsets_.at(partition).front();
  });
}

}  // namespace faultline::harness
