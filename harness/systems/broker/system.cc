#include "harness/systems/broker/system.h"

#include "broker/catalog/catalog.h"
#include "broker/log/checkpoint/compaction_checkpoint.h"
#include "broker/log/checkpoint/log_checkpoint.h"
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "broker/log/segment/segment.h"
#include "broker/metadata/topic_name.h"
#include "broker/node/format.h"
#include "broker/replica/repair/durable_extents.h"
#include "harness/systems/broker/built_in_scenarios.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/cluster/real_brokers.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/explain/explainer.h"
#include "harness/systems/kafka/cluster/capabilities.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/spec/server_settings.h"

namespace faultline::harness {
namespace {

std::vector<std::string> server_files(const Scenario& scenario) {
  std::vector<std::string> directories;
  for (const Topic& topic : spec_of(scenario).topics) directories.push_back(topic.name + "-0/");
  if (!groups_of(scenario).empty())
    directories.push_back(std::string(metadata::offsets_topic) + "-0/");
  if (!transactional_ids(scenario).empty())
    directories.push_back(std::string(metadata::transactions_topic) + "-0/");
  for (const Admin& admin : spec_of(scenario).admins)
    directories.push_back(admin.name + "-0-scratch-0-0/");

  const std::string segment = segment_file_name(0);
  const std::string summary = summary_path_of(segment);
  const std::string draft =
      SegmentName{/*base_offset=*/0, /*next_offset=*/1, /*generation=*/1}.text() +
      std::string(draft_suffix);
  std::vector<std::string> files{"quorum/vote", "quorum/log", "quorum/promises",
                                 "quorum/snapshot-0-0"};
  for (const std::string_view file : {meta_file, meta_copy_file, extents_file})
    files.emplace_back(file);
  for (const std::string& directory : directories) {
    for (const std::string_view file : std::initializer_list<std::string_view>{
             segment, "partition.metadata", checkpoint_file, epoch_file, damage_file, producer_file,
             compaction_file, draft, summary}) {
      files.push_back(directory + std::string(file));
    }
  }
  return files;
}

}  // namespace

Catalog BrokerSystem::kafka_catalog() {
  Catalog catalog{.name = "kafka",
                  .bugs = {broker_bugs().begin(), broker_bugs().end()},
                  .probes = {broker_probes().begin(), broker_probes().end()},
                  .scenarios = {built_in_scenarios().begin(), built_in_scenarios().end()},
                  .setting_names = {{"unclean.leader.election.enable=true", "unclean election"}},
                  .has_measures = true,
                  .setting_values = kafka_setting_values,
                  .program = "faultline"};

  // Only ApplicationSystem can run a scenario with programs.
  std::erase_if(catalog.scenarios, [](const ScenarioFile& file) {
    return file.text.find("\n[[program]]") != std::string_view::npos;
  });
  return catalog;
}

Topology BrokerSystem::topology(const Scenario& scenario) const {
  using enum FaultKind;
  Topology topology = KafkaSystem::topology(scenario);
  if (has_program_brokers(scenario)) return topology;

  topology.files = server_files(scenario);
  std::vector<FaultKind>& own = topology.own_faults;
  own.push_back(rename_host);
  if (is_cluster(scenario))
    own.insert(own.end(),
               {start_empty, reformat, restore_backup, copy_directory, found_anew, force_recovery});
  if (spec_of(scenario).cluster.directories.high > 1)
    own.insert(own.end(), {directory_failure, directory_loss});
  return topology;
}

std::unique_ptr<Deployment> BrokerSystem::deploy(Run& run) const {
  if (run.scenario.real) return deploy_observed_brokers(run, add_real_brokers(run));
  return has_program_brokers(run.scenario) ? KafkaSystem::deploy(run)
                                           : deploy_simulated_brokers(run, MonitorScope::changes);
}

Result<std::vector<std::string>> BrokerSystem::fit_to_real_servers(Scenario& scenario) const {
  return leave_out_lacks(scenario);
}

Result<> BrokerSystem::check_server_settings(const Scenario& scenario) const {
  if (!has_program_brokers(scenario)) TRY(plan_cluster(scenario, 1));
  return {};
}

const Explainer* BrokerSystem::explainer() const {
  static const KafkaExplainer explainer;
  return &explainer;
}

const BrokerSystem& kafka_system() {
  static const BrokerSystem system;
  return system;
}

}  // namespace faultline::harness
