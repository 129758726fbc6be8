#include "harness/systems/kafka/system.h"

#include <fmt/format.h>

#include "harness/programs/fixed_environment.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/deployment.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

std::unique_ptr<Deployment> KafkaSystem::deploy(Run& run) const {
  return deploy_observed_brokers(run, add_program_brokers(run));
}

bool KafkaSystem::can_reach(const Probe& probe, const Scenario& scenario) const {
  return probe.on_client || (!has_program_brokers(scenario) && !scenario.real);
}

std::vector<ExternalProgram> KafkaSystem::external_programs(const Scenario& scenario) const {
  std::vector<ExternalProgram> programs;
  if (has_program_brokers(scenario))
    programs.push_back(external_program(spec_of(scenario).cluster.program));
  for (const Program& program : spec_of(scenario).programs)
    programs.push_back(external_program(program));
  return programs;
}

void KafkaSystem::record_environment(Scenario& scenario, bool is_from_report) const {
  if (!has_program_brokers(scenario)) return;
  harness::record_environment(spec_of(scenario).cluster.program, is_from_report);
  if (has_applications(scenario)) return;
  for (Program& server : spec_of(scenario).programs)
    harness::record_environment(server, is_from_report);
}

bool KafkaSystem::is_forkable(const Scenario& scenario) const {
  return spec_of(scenario).programs.empty() && !has_program_brokers(scenario);
}

Spec KafkaSystem::default_spec() const { return Spec(KafkaSpec()); }

std::vector<std::string> KafkaSystem::settings_in_words(const Scenario& sampled) const {
  const KafkaSpec& spec = spec_of(sampled);
  if (spec.cluster.brokers.high == 0) return {};
  std::vector<std::string> settings{fmt::format("brokers={}", spec.cluster.brokers.low)};
  if (spec.like != Like::faultline)
    settings.insert(settings.begin(), fmt::format("like={}", name_of(spec.like)));
  if (has_program_brokers(sampled))
    settings.insert(settings.begin(), "the real program " + spec.cluster.program.command.front());
  for (const auto& [key, value] : spec.cluster.config) settings.push_back(key + "=" + value.text);
  for (const Topic& topic : spec.topics) {
    for (const auto& [key, value] : topic.config)
      settings.push_back(topic.name + ": " + key + "=" + value.text);
  }
  return settings;
}

std::vector<reports::Row> KafkaSystem::setup_rows(const Scenario& sampled) const {
  if (spec_of(sampled).cluster.brokers.high == 0) return {};
  std::vector<std::string> topics;
  for (const Topic& topic : spec_of(sampled).topics) {
    topics.push_back(fmt::format("{} (partitions {}, replicas {})", topic.name,
                                 topic.partitions.low, replication_of(sampled, topic)));
  }
  return {reports::list_row("voters", voter_names(sampled)), reports::list_row("topics", topics)};
}

}  // namespace faultline::harness
