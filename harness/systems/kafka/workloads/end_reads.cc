// The workload that reads the ends of the logs (clients/end_reader.h). It decides which part of
// linearizability holds for each partition, and reports what was checked.
// docs/concepts/consistency-models.md states the guarantee.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/log/check_log.h"
#include "checkers/log/log_model.h"
#include "harness/systems/kafka/clients/end_reader.h"
#include "harness/systems/kafka/spec/tolerance.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

constexpr checkers::RuleSet linearized_operations{
    linearizability_noun, {checkers::anomaly::not_linearizable, checkers::anomaly::stale_end}};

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
    const ResolvedTopic& resolved = state.topics[topic.name];
    for (std::int32_t i = 0; i < resolved.partitions && !resolved.may_lose_committed; ++i) {
      options.partitions.push_back({topic.name, i});
      if (!resolved.has_transactions && !resolved.compacts)
        options.fetched.push_back({topic.name, i});
    }
  }

  if (state.led_epochs) {
    options.newest_epoch = [&state](const TopicPartition& partition) {
      return (*state.led_epochs)[to_string(partition)];
    };
  }
  return options;
}

// Adds to each finding about a stale end which broker has answered, and whether it was deposed.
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

class EndReadsWorkload final : public Workload {
 public:
  // The node is not in the topology, so no fault cuts it off from a broker.
  explicit EndReadsWorkload(ScenarioClients& clients) : Workload(clients) {
    const Checks& checks = state_.spec.checks;
    if (!checks.log || !checks.linearizable || has_applications(state_.scenario)) return;
    node_ = state_.run.add_node(std::string(end_reader_name),
                                [this](Env& env) { reader_.run(env, end_reader_options(state_)); });
  }

  void start() override {
    if (is_on()) state_.world.restart(node_, Duration{});
  }

  void complete_history(checkers::Guarantees& guarantees) override {
    if (!is_on()) return;
    checkers::LogHistory& history = state_.run.result.history;
    if (reader_.read_count() > 0)
      tested_ = checkers::measure_vacuity(history, checkers::build_log_model(history));
    answers_ = reader_.add_to(history, state_.began());

    checkers::RealTimeRules rules;
    for (const auto& [index, partition] : history.topic_partitions) {
      if (state_.topics[partition.topic].may_lose_committed) rules.appends_only.push_back(index);
    }
    guarantees.log->real_time = std::move(rules);
    for (const auto& [process, name] : history.names.processes) {
      if (name != end_reader_name) continue;
      for (checkers::MeasureBound& bound : guarantees.bounds) bound.observers.push_back(process);
    }
  }

  void add_metrics(RunResult& result) const override {
    if (tested_) result.log.vacuity = *tested_;
    const checkers::LinearizabilityCoverage& coverage = result.log.linearizability;
    state_.run.count(linearized_operations, coverage.operations);
    if (!is_on()) return;

    result.metrics.push_back({std::string(linearizability_metric),
                              std::string(linearizability_noun), coverage.operations});
    for (const auto& [partition, reason] : coverage.gaps)
      result.exemptions.push_back(
          {"linearizability of " + partition, reason, Exemption::Kind::linearizability_gap});
  }

  void check(OmissionList& /*omissions*/) override {
    name_answering_brokers(state_, answers_, state_.run.result.log);
    if (!answers_.empty() || !forbids(state_.scenario, checkers::anomaly::stale_end)) return;
    state_.run.report(
        {.anomaly = std::string(checkers::anomaly::vacuous),
         .sentence = std::string("'stale-end' is forbidden, but no end was read: the settings and "
                                 "faults of each topic may lose committed records")});
  }

 private:
  bool is_on() const { return node_ != sim::no_node; }

  sim::NodeId node_ = sim::no_node;
  EndReader reader_{state_};
  std::vector<EndReader::Answer> answers_;
  std::optional<checkers::Vacuity> tested_;  // By the scenario's clients, without these reads.
};

}  // namespace

std::unique_ptr<Workload> make_end_reads_workload(ScenarioClients& clients) {
  return std::make_unique<EndReadsWorkload>(clients);
}

}  // namespace faultline::harness
