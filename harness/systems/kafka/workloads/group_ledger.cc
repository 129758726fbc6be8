#include "harness/systems/kafka/workloads/group_ledger.h"

#include <algorithm>

namespace faultline::harness {

void GroupLedger::note_commit(const std::string& group, const Offsets& offsets,
                              bool is_after_healing) {
  std::set<TopicPartition>& committed = committed_[group];
  for (const auto& [partition, offset] : offsets) committed.insert(partition);
  if (!is_after_healing) return;

  Offsets& expected = required.at(group);
  for (const auto& [partition, offset] : offsets) {
    const auto one = expected.find(partition);
    if (one != expected.end() && offset >= one->second) expected.erase(one);
  }
}

bool GroupLedger::has_committed(const std::string& group, const TopicPartition& partition) const {
  const auto found = committed_.find(group);
  return found != committed_.end() && found->second.contains(partition);
}

LivenessFailure GroupLedger::missing_progress() const {
  for (const auto& [group, partitions] : required) {
    if (partitions.empty()) continue;
    const auto& [partition, offset] = *partitions.begin();
    const std::string error = last_error(group);
    return {std::string(group_behind),
            "group " + group + " had not committed " + to_string(partition) + " up to offset " +
                std::to_string(offset) +
                "; the last error was: " + (error.empty() ? "none" : error),
            partition};
  }
  return {};
}

bool GroupLedger::note_late_record(const std::string& group, const TopicPartition& partition,
                                   std::int64_t offset) {
  std::int64_t& next = caught_up_to_[group][partition];
  if (offset < next) return false;
  next = offset + 1;
  return true;
}

void GroupLedger::note_catching_up(Time since, Time now) {
  catching_up_time_ += now - std::max(since, caught_up_at_);
  caught_up_at_ = now;
}

std::string GroupLedger::last_error(const std::string& group) const {
  const auto found = last_errors_.find(group);
  return found == last_errors_.end() ? std::string() : found->second;
}

}  // namespace faultline::harness
