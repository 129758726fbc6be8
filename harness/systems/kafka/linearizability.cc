#include "harness/systems/kafka/linearizability.h"

#include <algorithm>

#include "broker/metadata/topic_name.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/tolerance.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

constexpr checkers::RuleSet linearized_operations{
    linearizability_noun, {checkers::anomaly::not_linearizable, checkers::anomaly::stale_end}};

// Brokers exchange heartbeats about this often, so the reads cost a fixed share of an idle run.
constexpr Duration end_read_pause = 300ms;
constexpr Duration end_read_pause_like_kafka = 1500ms;

}  // namespace

bool may_lose_committed(const RunState& state, const std::string& topic) {
  const Scenario& scenario = state.scenario;
  if (state.allows_unclean_election(topic) || tolerates(scenario, checkers::anomaly::lost_write))
    return true;
  // A topic that is made again begins at offset 0, and ListOffsets does not say which it means.
  if (any_admin_does(scenario, AdminAction::recreate_topic) && !metadata::is_internal_topic(topic))
    return true;
  if (!state.syncs(topic) && !state.disks_keep_written) return true;
  return std::ranges::any_of(scenario.faults, [&](const FaultSpec& fault) {
    return endangers_data(scenario, fault.kind, fault);
  });
}

bool checks_linearizability(const Scenario& scenario) {
  const KafkaSpec& spec = spec_of(scenario);
  return spec.checks.log && spec.checks.linearizable && !has_applications(scenario);
}

EndReader::Options end_reader_options(RunState& state) {
  EndReader::Options options{
      .cluster = state.observed_config(std::string(end_reader_name), state.own_timeout() / 2),
      .brokers = {},
      .partitions = {},
      .fetched = {},
      .mean_pause = is_like_kafka(state.scenario) ? end_read_pause_like_kafka : end_read_pause};
  for (const std::string& broker : broker_names(state.scenario))
    options.brokers[state.id_of(broker)] = {broker, broker_port};

  for (const Topic& topic : state.spec.topics) {
    if (may_lose_committed(state, topic.name)) continue;
    const bool is_plain =
        !has_transactions(state.scenario, topic.name) && !compacts(state.scenario, topic.name);
    for (const TopicPartition& partition : state.partitions_of({topic.name})) {
      options.partitions.push_back(partition);
      if (is_plain) options.fetched.push_back(partition);
    }
  }

  if (state.led_epochs) {
    options.newest_epoch = [&state](const TopicPartition& partition) {
      return (*state.led_epochs)[to_string(partition)];
    };
  }
  return options;
}

checkers::RealTimeRules real_time_rules(const RunState& state,
                                        const checkers::LogHistory& history) {
  checkers::RealTimeRules rules;
  for (const auto& [index, partition] : history.topic_partitions) {
    if (may_lose_committed(state, partition.topic)) rules.appends_only.push_back(index);
  }
  return rules;
}

void name_answering_brokers(const RunState& state, std::span<const EndReader::Answer> answers,
                            checkers::Verdict& verdict) {
  for (checkers::Finding& finding : verdict.findings) {
    const bool is_excused = finding.anomaly == checkers::anomaly::stale_end;
    if (!is_excused && finding.anomaly != checkers::anomaly::not_linearizable) continue;
    const auto answer =
        std::ranges::find(answers, finding.witness.back(), &EndReader::Answer::operation);
    if (answer == answers.end()) continue;

    const char* standing = "and had not been deposed";
    if (is_excused) standing = state.led_epochs ? "after it was deposed" : "which was not the last";
    finding.sentence +=
        checkers::say("; {} gave that end in leader epoch {}, {}", state.node_of(answer->broker),
                      answer->leader_epoch, standing);
  }
}

void report_linearizability(const RunState& state) {
  RunResult& result = state.run.result;
  const checkers::LinearizabilityCoverage& coverage = result.log.linearizability;
  state.run.count(linearized_operations, coverage.operations);
  if (!checks_linearizability(state.scenario)) return;

  result.metrics.push_back({std::string(linearizability_metric), std::string(linearizability_noun),
                            coverage.operations});
  for (const auto& [partition, reason] : coverage.gaps)
    result.exemptions.push_back(
        {"linearizability of " + partition, reason, Exemption::Kind::linearizability_gap});
}

}  // namespace faultline::harness
