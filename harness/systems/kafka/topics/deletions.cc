#include "harness/systems/kafka/topics/deletions.h"

#include <algorithm>

namespace faultline::harness {
namespace {

void raise_start(Deletions::Starts& starts, const TopicPartition& partition, std::int64_t offset) {
  std::int64_t& start = starts[partition];
  start = std::max(start, offset);
}

}  // namespace

void Deletions::note_log_start(const TopicPartition& partition, std::int64_t offset) {
  raise_start(deleted_below, partition, offset);
}

void Deletions::note_requested_deletion(const TopicPartition& partition, std::int64_t offset) {
  raise_start(deleted_below, partition, offset);
  raise_start(requested_below_, partition, offset);
}

void Deletions::note_confirmed_deletion(const TopicPartition& partition, std::int64_t offset) {
  raise_start(gone_below, partition, offset);
}

std::int64_t Deletions::requested_below(const TopicPartition& partition) const {
  const auto found = requested_below_.find(partition);
  return found == requested_below_.end() ? 0 : found->second;
}

void Deletions::forget_deletions(const std::string& topic) {
  for (Starts* starts : {&deleted_below, &gone_below, &requested_below_})
    erase_topic(*starts, topic);
}

}  // namespace faultline::harness
