#include "harness/systems/kafka/system.h"

#include <fmt/format.h>

#include "broker/catalog/catalog.h"
#include "harness/systems/kafka/built_in_scenarios.h"
#include "harness/systems/kafka/explain/explainer.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

KafkaSystem::KafkaSystem()
    : System({.bugs = {broker_bugs().begin(), broker_bugs().end()},
              .probes = {broker_probes().begin(), broker_probes().end()},
              .scenarios = {built_in_scenarios().begin(), built_in_scenarios().end()},
              .setting_names = {{"unclean.leader.election.enable=true", "unclean election"}}}) {}

Spec KafkaSystem::default_spec() const { return Spec(KafkaSpec()); }

std::vector<std::string> KafkaSystem::settings_in_words(const Scenario& drawn) const {
  const KafkaSpec& spec = spec_of(drawn);
  std::vector<std::string> settings{fmt::format("brokers={}", spec.cluster.brokers.low)};
  for (const auto& [key, value] : spec.cluster.config) settings.push_back(key + "=" + value.text);
  for (const Topic& topic : spec.topics) {
    for (const auto& [key, value] : topic.config) settings.push_back(topic.name + ": " + key + "=" + value.text);
  }
  return settings;
}

std::vector<reports::Row> KafkaSystem::setup_rows(const Scenario& drawn) const {
  std::vector<std::string> topics;
  for (const Topic& topic : spec_of(drawn).topics) {
    topics.push_back(
        fmt::format("{} (partitions {}, replicas {})", topic.name, topic.partitions.low, replication_of(drawn, topic)));
  }
  return {reports::list_row("voters", voter_names(drawn)), reports::list_row("topics", topics)};
}

const Explainer* KafkaSystem::explainer() const {
  static const KafkaExplainer explainer;
  return &explainer;
}

const KafkaSystem& kafka_system() {
  static const KafkaSystem system;
  return system;
}

}  // namespace faultline::harness
