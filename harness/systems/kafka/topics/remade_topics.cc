#include "harness/systems/kafka/topics/remade_topics.h"

#include <fmt/format.h>

#include "base/check.h"

namespace faultline::harness {

void RemadeTopics::stands(const std::string& topic, const Uuid& id) {
  const auto [entry, is_new] = topics_.try_emplace(topic);
  if (is_new) entry->second.first = id;
  if (!is_new) ++count_;
  entry->second.newest = id;
  entry->second.goes_by.clear();
  ++entry->second.life;
}

void RemadeTopics::goes(const std::string& topic, const std::string& node) {
  ENSURE(standing(topic).has_value());
  topics_.at(topic).goes_by = node;
}

std::optional<Uuid> RemadeTopics::standing(const std::string& topic) const {
  const auto found = topics_.find(topic);
  if (found == topics_.end() || !found->second.goes_by.empty()) return std::nullopt;
  return found->second.newest;
}

std::map<std::string, Uuid> RemadeTopics::unfinished(const std::string& node) const {
  std::map<std::string, Uuid> topics;
  for (const auto& [name, topic] : topics_) {
    if (topic.goes_by == node) topics[name] = topic.newest;
  }
  return topics;
}

std::optional<std::uint64_t> RemadeTopics::life(const std::string& topic) const {
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return 0;
  if (!found->second.goes_by.empty()) return std::nullopt;
  return found->second.life;
}

bool RemadeTopics::is_newest(const std::string& topic, const Uuid& id) const {
  const auto found = topics_.find(topic);
  return found == topics_.end() || found->second.newest == id;
}

checkers::Subject RemadeTopics::subject(const TopicPartition& partition, const Uuid& id) const {
  const auto found = topics_.find(partition.topic);
  if (found == topics_.end() || found->second.first == id) return partition;
  return {fmt::format("{} ({:02x}{:02x}{:02x}{:02x})", to_string(partition), id.bytes[0],
                      id.bytes[1], id.bytes[2], id.bytes[3]),
          partition};
}

checkers::Subject RemadeTopics::subject(const TopicPartition& partition) const {
  const auto found = topics_.find(partition.topic);
  return found == topics_.end() ? partition : subject(partition, found->second.newest);
}

}  // namespace faultline::harness
