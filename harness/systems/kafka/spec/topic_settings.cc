#include "harness/systems/kafka/spec/topic_settings.h"

#include <algorithm>

#include "base/text.h"
#include "broker/metadata/topic_name.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"

namespace faultline::harness {

std::string_view topic_setting(const Scenario& scenario, std::string_view topic,
                               std::string_view key, std::string_view broker_key,
                               std::string_view standard) {
  for (const Topic& candidate : spec_of(scenario).topics) {
    if (candidate.name != topic) continue;
    if (const auto own = candidate.config.find(key); own != candidate.config.end())
      return own->second.text;
  }
  const auto common = spec_of(scenario).cluster.config.find(broker_key);
  if (common != spec_of(scenario).cluster.config.end()) return common->second.text;
  for (const auto& [name, value] : server_defaults(scenario)) {
    if (name == broker_key) return value;
  }
  return standard;
}

std::vector<std::string_view> topic_values(const Scenario& scenario, std::string_view topic,
                                           std::string_view key, std::string_view broker_key,
                                           std::string_view standard) {
  std::vector<std::string_view> values{topic_setting(scenario, topic, key, broker_key, standard)};
  const auto add = [&](const ConfigMap& settings, std::string_view name) {
    if (const auto found = settings.find(name); found != settings.end())
      values.push_back(found->second.text);
  };
  const KafkaSpec& spec = spec_of(scenario);
  const auto own = std::ranges::find(spec.topics, topic, &Topic::name);
  const bool follows_brokers = own == spec.topics.end() || !own->config.contains(key);
  if (follows_brokers) add(spec.cluster.first_config, broker_key);
  for (const TimedAction& action : spec.actions) {
    if (action.topic == topic) add(action.config, key);
    if (action.topic.empty() && follows_brokers) add(action.config, broker_key);
  }
  return values;
}

std::int64_t batch_limit(const Scenario& scenario, std::string_view topic) {
  std::int64_t limit = INT64_MAX;
  for (const auto& [key, broker_key] : {std::pair("max.message.bytes", "message.max.bytes"),
                                        {"segment.bytes", "log.segment.bytes"}}) {
    for (const std::string_view text : topic_values(scenario, topic, key, broker_key, ""))
      limit = std::min(limit, integer_value<std::int64_t>(text).value_or(limit));
  }
  return limit;
}

std::int64_t message_limit(const Scenario& scenario, std::string_view topic) {
  std::int64_t limit = INT64_MAX;
  for (const std::string_view text :
       topic_values(scenario, topic, "max.message.bytes", "message.max.bytes", "1048588"))
    limit = std::min(limit, integer_value<std::int64_t>(text).value_or(limit));
  return limit;
}

bool syncs(const Scenario& scenario, std::string_view topic) {
  return std::ranges::all_of(
      topic_values(scenario, topic, "flush.messages", "log.flush.interval.messages", "1"),
      [](std::string_view value) { return value == "1"; });
}

std::int32_t min_insync_replicas(const Scenario& scenario, std::string_view topic) {
  if (topic == metadata::transactions_topic) {
    constexpr std::string_view key = "transaction.state.log.min.isr";
    const auto minimum = static_cast<std::int32_t>(server_range(scenario, key).low);
    if (spec_of(scenario).cluster.config.contains(key)) return minimum;
    return std::min(minimum, static_cast<std::int32_t>(replication_of(scenario, Topic())));
  }

  std::int32_t lowest = INT32_MAX;
  for (const std::string_view value :
       topic_values(scenario, topic, "min.insync.replicas", "min.insync.replicas", "1"))
    lowest = std::min(lowest, integer_value<std::int32_t>(value).value_or(1));
  return lowest;
}

std::optional<Duration> added_at(const Scenario& scenario, const TopicPartition& partition) {
  for (const Topic& topic : spec_of(scenario).topics) {
    if (topic.name == partition.topic && partition.partition == topic.partitions.high - 1)
      return topic.grows_at;
  }
  return std::nullopt;
}

bool minimum_may_change(const Scenario& scenario) {
  const auto alters = [](const Admin& admin) {
    return std::ranges::count(admin.actions, AdminAction::alter_config) > 0;
  };
  const auto sets_it = [](const TimedAction& action) {
    return action.config.contains("min.insync.replicas");
  };
  return std::ranges::any_of(spec_of(scenario).admins, alters) ||
         std::ranges::any_of(spec_of(scenario).actions, sets_it);
}

bool compacts(const Scenario& scenario, std::string_view topic) {
  if (topic == metadata::offsets_topic || topic == metadata::transactions_topic) return true;
  return std::ranges::any_of(
      topic_values(scenario, topic, "cleanup.policy", "log.cleanup.policy", "delete"),
      [](std::string_view value) { return value.find("compact") != std::string_view::npos; });
}

bool has_append_time(const Scenario& scenario, std::string_view topic) {
  return std::ranges::count(topic_values(scenario, topic, "message.timestamp.type",
                                         "log.message.timestamp.type", "CreateTime"),
                            "LogAppendTime") > 0;
}

bool may_elect_uncleanly(const Scenario& scenario, std::string_view topic) {
  constexpr std::string_view key = "unclean.leader.election.enable";
  const auto forces_it = [&](const TimedAction& action) {
    return action.kind == ActionKind::unclean_leader && partition_of(action).topic == topic;
  };
  return std::ranges::count(topic_values(scenario, topic, key, key, "false"), "true") > 0 ||
         std::ranges::any_of(spec_of(scenario).actions, forces_it);
}

}  // namespace faultline::harness
