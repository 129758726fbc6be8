#include "harness/systems/kafka/spec/tolerance.h"

#include <algorithm>
#include "checkers/rule_needs.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {

std::vector<std::string> tolerated(const Scenario& scenario) {
  std::vector<std::string> names = scenario.tolerate;
  namespace anomaly = checkers::anomaly;
  std::vector<std::string_view> unpromised{anomaly::int_send_skip, anomaly::lost_acks_1,
                                           anomaly::lost_acks_0,   anomaly::lost_by_group,
                                           anomaly::stale_end,     anomaly::uncommitted_read};
  if (std::ranges::any_of(spec_of(scenario).producers,
                          [&](const Producer& one) { return may_reorder(scenario, one); }))
    unpromised.insert(unpromised.end(), {anomaly::nonmonotonic_send, anomaly::int_nonmonotonic_send,
                                         anomaly::key_reordered});
  for (const std::string_view name : unpromised) {
    if (std::ranges::count(spec_of(scenario).checks.forbid, name) == 0) names.emplace_back(name);
  }
  return names;
}

bool tolerates(const Scenario& scenario, std::string_view anomaly) {
  return std::ranges::count(tolerated(scenario), anomaly) > 0;
}

bool forbids(const Scenario& scenario, std::string_view anomaly) {
  return std::ranges::contains(spec_of(scenario).checks.forbid, anomaly);
}

std::vector<std::string>* KafkaSystem::forbidden_rules(Scenario& scenario) const {
  return &spec_of(scenario).checks.forbid;
}

std::optional<bool> KafkaSystem::applies_rule(const Scenario& scenario,
                                              const checkers::Rule& rule) const {
  using enum checkers::RuleNeed;
  const KafkaSpec& spec = spec_of(scenario);
  const checkers::RuleNeed need = checkers::need_of(rule);
  if (checkers::is_of_log_history(need) && !spec.checks.log) return false;

  // A file for --cluster gets its clients from another scenario.
  const bool has_any_client = has_program_brokers(scenario) && spec.topics.empty();
  const bool has_transactions =
      !spec.pipelines.empty() || std::ranges::any_of(spec.producers, &Producer::transactional);
  const auto has_keys = [&](const Producer& producer) {
    return producer.keys > 0 || follows_steps(scenario, producer.name);  // A step may state one.
  };
  switch (need) {
    case nothing:
    case kafka_cluster:
    case log: return true;
    case quorum_state:
    case broker_state: return !has_program_brokers(scenario);
    case linearizability: return spec.checks.linearizable;
    case keys: return has_any_client || std::ranges::any_of(spec.producers, has_keys);
    case transactions: return has_any_client || has_transactions;
    case members: return has_any_client || !spec.groups.empty() || !spec.pipelines.empty();
    case deliveries:
      return has_any_client || !spec.groups.empty() || !spec.pipelines.empty() ||
             !spec.share_groups.empty();
    case pipeline: return has_any_client || !spec.pipelines.empty();
    case share_group: return has_any_client || !spec.share_groups.empty();
    case write_bound: return has_any_client || spec.liveness.write_stall.has_value();
    case produce_bound: return has_any_client || spec.checks.produce_p99.has_value();
    case ownership_bound: return has_any_client || spec.liveness.ownership.has_value();
    case property: return has_any_client || !scenario.properties.empty();
    case library: return tests_library(scenario);
    case own_system:
    case recency_bound:
    case fault_claim:
    case messaging:
    case isolation: break;
  }
  return false;
}

void KafkaSystem::forbid_loss(Scenario& scenario) const {
  spec_of(scenario).checks.log = true;
  std::erase_if(scenario.tolerate, checkers::is_loss);
  for (const Producer& producer : spec_of(scenario).producers) {
    if (producer.acks == Acks::all) continue;
    const std::string_view loss = producer.acks == Acks::leader ? checkers::anomaly::lost_acks_1
                                                                : checkers::anomaly::lost_acks_0;
    if (tolerates(scenario, loss)) spec_of(scenario).checks.forbid.emplace_back(loss);
  }

  const bool has_groups = !groups_of(scenario).empty() || !spec_of(scenario).share_groups.empty();
  if (has_groups && tolerates(scenario, checkers::anomaly::lost_by_group))
    spec_of(scenario).checks.forbid.emplace_back(checkers::anomaly::lost_by_group);
}

}  // namespace faultline::harness
