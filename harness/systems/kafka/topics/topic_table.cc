#include "harness/systems/kafka/topics/topic_table.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace faultline::harness {
namespace {

// A step's fault that hits nothing is removed, so the number of faults does not identify them.
std::size_t version_of_faults(const Scenario& scenario) {
  const std::vector<FaultSpec>& faults = scenario.faults;
  return faults.empty() ? 0 : faults.size() + std::hash<std::string>()(faults.back().id);
}

ResolvedTopic resolve_in(const Scenario& scenario, const TopicTable::Made& made,
                         std::string_view topic) {
  const auto found = made.find(topic);
  return resolve_topic(scenario, topic, found == made.end() ? nullptr : &found->second);
}

// `made` has only the latest settings of a topic, so `resolved` remembers an earlier compaction.
void resolve_anew(const Scenario& scenario, const TopicTable::Made& made, std::string_view topic,
                  ResolvedTopic& resolved) {
  const bool was_compacted = resolved.compacts && made.contains(topic);
  resolved = resolve_in(scenario, made, topic);
  resolved.compacts = resolved.compacts || was_compacted;
}

void resolve_each(const Scenario& scenario, const TopicTable::Made& made,
                  std::map<std::string, ResolvedTopic, std::less<>>& topics) {
  for (auto& [name, resolved] : topics) resolve_anew(scenario, made, name, resolved);
}

}  // namespace

const ResolvedTopic& TopicTable::operator[](std::string_view topic) const {
  const std::size_t version = version_of_faults(scenario_);
  if (std::exchange(known_faults_, version) != version) resolve_each(scenario_, made_, resolved_);
  if (const auto known = resolved_.find(topic); known != resolved_.end()) return known->second;
  return resolved_[std::string(topic)] = resolve_in(scenario_, made_, topic);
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
  const bool is_new = made_.insert_or_assign(topic, std::move(settings)).second;
  if (is_new) resolved_[topic] = {};
  resolve_anew(scenario_, made_, topic, resolved_[topic]);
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

void TopicTable::resolve_again() { resolve_each(scenario_, made_, resolved_); }

void TopicTable::reload() {
  resolved_.clear();
  partitions_.clear();
}

}  // namespace faultline::harness
