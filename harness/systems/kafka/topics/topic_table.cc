#include "harness/systems/kafka/topics/topic_table.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace faultline::harness {

const ResolvedTopic& TopicTable::operator[](std::string_view topic) const {
  const auto resolve = [this](std::string_view name) {
    const auto made = made_.find(name);
    return resolve_topic(scenario_, name, made == made_.end() ? nullptr : &made->second);
  };
  if (std::exchange(known_faults_, scenario_.faults.size()) != scenario_.faults.size()) {
    for (auto& [name, resolved] : resolved_) resolved = resolve(name);
  }
  if (const auto known = resolved_.find(topic); known != resolved_.end()) return known->second;
  return resolved_[std::string(topic)] = resolve(topic);
}

const std::vector<TopicPartition>& TopicTable::partitions_of(
    const std::vector<std::string>& topics) const {
  const auto [entry, is_new] = partitions_.try_emplace(topics);
  if (!is_new) return entry->second;
  for (const Topic& topic : spec_of(scenario_).topics) {
    if (!topics.empty() && !std::ranges::contains(topics, topic.name)) continue;
    for (std::int32_t i = 0; i < topic.partitions.high; ++i)
      entry->second.push_back({topic.name, i});
  }
  return entry->second;
}

void TopicTable::note_made(const std::string& topic, MadeSettings settings) {
  const MadeSettings& kept = made_[topic] = std::move(settings);
  resolved_[topic] = resolve_topic(scenario_, topic, &kept);
}

void TopicTable::note_grown(const std::string& topic, std::int32_t total) {
  grown_to_[topic] = std::max(grown_to_[topic], total);
}

bool TopicTable::is_missing(const TopicPartition& partition) const {
  const ResolvedTopic& topic = (*this)[partition.topic];
  if (partition.partition < topic.first_partitions || topic.grows_at) return false;
  const auto grown = grown_to_.find(partition.topic);
  return grown == grown_to_.end() || partition.partition >= grown->second;
}

void TopicTable::resolve_again() {
  for (auto& [topic, resolved] : resolved_) {
    const auto made = made_.find(topic);
    resolved = resolve_topic(scenario_, topic, made == made_.end() ? nullptr : &made->second);
  }
}

void TopicTable::reload() {
  resolved_.clear();
  partitions_.clear();
}

}  // namespace faultline::harness
