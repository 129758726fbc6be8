#include "harness/systems/kafka/system.h"

#include <fmt/format.h>

#include "broker/catalog/catalog.h"
#include "harness/programs/passed_environment.h"
#include "harness/systems/kafka/built_in_scenarios.h"
#include "harness/systems/kafka/explain/explainer.h"
#include "harness/systems/kafka/program_brokers.h"
#include "harness/systems/kafka/programs/baseline.h"
#include "harness/systems/kafka/programs/findings/diagnosis.h"
#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/programs/wire/request_probes.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

namespace {

std::vector<const Probe*> kafka_probes() {
  std::vector<const Probe*> probes(broker_probes().begin(), broker_probes().end());
  for (const RequestProbes& request : request_probes()) probes.insert(probes.end(), {&request.before, &request.after});
  return probes;
}

}  // namespace

KafkaSystem::KafkaSystem()
    : System({.name = "kafka",
              .bugs = {broker_bugs().begin(), broker_bugs().end()},
              .probes = kafka_probes(),
              .rules = {program_rules::all().begin(), program_rules::all().end()},
              .scenarios = {built_in_scenarios().begin(), built_in_scenarios().end()},
              .setting_names = {{"unclean.leader.election.enable=true", "unclean election"}}}) {}

std::unique_ptr<Deployment> KafkaSystem::deploy(Run& run) const {
  if (has_program_brokers(run.scenario)) return deploy_program_brokers(run);
  if (program_of(run.scenario) == nullptr) return deploy_cluster(run);
  return deploy_program(run, deploy_cluster(run));
}

bool KafkaSystem::can_reach(const Probe& probe, const Scenario& scenario) const {
  if (has_program_brokers(scenario) && !probe.on_client) return false;
  return !probe.on_client || is_request_probe(probe) == (program_of(scenario) != nullptr);
}

Result<> KafkaSystem::prepare(const Scenario& scenario) const {
  if (program_of(scenario) == nullptr) return {};
  TRY(PassedEnvironment::of(program_of(scenario)->pass_environment));
  const Result<Observation>& baseline = baseline_of(harness::draw(scenario, baseline_seed).scenario);
  return baseline ? Result<>() : baseline.error();
}

std::vector<ExternalProgram> KafkaSystem::external_programs(const Scenario& scenario) const {
  std::vector<ExternalProgram> programs;
  if (has_program_brokers(scenario)) programs.push_back(external_program(spec_of(scenario).cluster.program));
  for (const Program& program : spec_of(scenario).programs) {
    ProgramSpec started;
    started.command = program.command;
    started.directory = program.directory;
    started.environment = program.environment;
    programs.push_back({external_program(started).description, !program.real_time});
  }
  return programs;
}

bool KafkaSystem::is_forkable(const Scenario& scenario) const {
  return program_of(scenario) == nullptr && !has_program_brokers(scenario);
}

Spec KafkaSystem::default_spec() const { return Spec(KafkaSpec()); }

std::vector<std::string> KafkaSystem::settings_in_words(const Scenario& drawn) const {
  const KafkaSpec& spec = spec_of(drawn);
  std::vector<std::string> settings{fmt::format("brokers={}", spec.cluster.brokers.low)};
  if (spec.like != Like::faultline) settings.insert(settings.begin(), fmt::format("like={}", name_of(spec.like)));
  if (has_program_brokers(drawn)) settings.insert(settings.begin(), "the real program " + spec.cluster.program.command.front());
  if (const Program* program = program_of(drawn))
    settings.insert(settings.begin(),
                    {fmt::format("{}", fmt::join(program->command, " ")), std::string(name_of(program->guarantee))});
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
