#include "harness/systems/kafka/linearizability.h"

#include <algorithm>

#include "broker/metadata/topic_name.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/tolerance.h"

namespace faultline::harness {
namespace {

constexpr checkers::RuleSet linearized_operations{
    linearizability_noun, {checkers::anomaly::not_linearizable, checkers::anomaly::stale_end}};

}  // namespace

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
      .mean_pause = state.traits.end_read_pause};
  for (const std::string& broker : broker_names(state.scenario))
    options.brokers[state.id_of(broker)] = {broker, broker_port};

  for (const Topic& topic : state.spec.topics) {
    if (state.topics[topic.name].may_lose_committed) continue;
    const bool is_plain =
        !state.topics[topic.name].has_transactions && !state.topics[topic.name].compacts;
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
    if (state.topics[partition.topic].may_lose_committed) rules.appends_only.push_back(index);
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
