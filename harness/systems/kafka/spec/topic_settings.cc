#include "harness/systems/kafka/spec/topic_settings.h"
#include "broker/metadata/topic_name.h"

#include <string>
#include "harness/systems/kafka/spec/like.h"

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

bool syncs(const Scenario& scenario, std::string_view topic) {
  return topic_setting(scenario, topic, "flush.messages", "log.flush.interval.messages", "1") ==
         "1";
}

std::int32_t min_insync_replicas(const Scenario& scenario, std::string_view topic) {
  return std::stoi(std::string(
      topic_setting(scenario, topic, "min.insync.replicas", "min.insync.replicas", "1")));
}

bool compacts(const Scenario& scenario, std::string_view topic) {
  if (topic == metadata::offsets_topic || topic == metadata::transactions_topic) return true;
  return topic_setting(scenario, topic, "cleanup.policy", "log.cleanup.policy", "delete")
             .find("compact") != std::string_view::npos;
}

}  // namespace faultline::harness
