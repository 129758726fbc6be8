#include "harness/app/system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include "harness/app/deployment.h"
#include "harness/app/explain/mistakes.h"
#include "harness/app/explain/rules.h"
#include "harness/app/kafka/request_probes.h"
#include "harness/app/plan/fault_kinds.h"
#include "harness/app/plan/fault_plan.h"
#include "harness/app/plan/retarget.h"
#include "harness/app/prepare.h"
#include "harness/campaign/masked_output.h"
#include "harness/programs/passed_environment.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/built_in_scenarios.h"

namespace faultline::harness {
namespace {

Catalog with_applications(Catalog catalog) {
  for (const RequestKind* kind : with_server_requests(kafka_request_kinds()))
    catalog.probes.insert(catalog.probes.end(), {&kind->before, &kind->after});
  catalog.probes.push_back(&restore_probe);
  catalog.rules.assign(program_rules::all().begin(), program_rules::all().end());
  catalog.scenarios.assign(built_in_scenarios().begin(), built_in_scenarios().end());
  return catalog;
}

}  // namespace

ApplicationSystem::ApplicationSystem() : KafkaSystem(with_applications(kafka_catalog())) {}

Topology ApplicationSystem::topology(const Scenario& scenario) const {
  Topology topology = KafkaSystem::topology(scenario);
  if (!has_programs(scenario)) return topology;

  add_programs(topology, spec_of(scenario).programs);
  topology.sets.push_back({"all programs", topology.programs, true});
  topology.has_turns = std::ranges::any_of(spec_of(scenario).programs, &Program::input_turns);
  if (topology.servers != server_names(scenario)) topology.files.clear();

  // A program resolves only the names that its machine knew at startup, so no broker can be
  // renamed.
  std::erase_if(topology.own_faults, [](FaultKind kind) {
    return kind == FaultKind::rename_host || is_of_operator(kind);
  });
  for (const FaultInfo& info : fault_infos()) {
    if (is_of_program(info.kind)) topology.own_faults.push_back(info.kind);
  }
  return topology;
}

std::unique_ptr<Deployment> ApplicationSystem::deploy(Run& run) const {
  if (has_programs(run.scenario)) {
    const Result<Prepared, BaselineFailure>& prepared = prepare_applications(run.scenario);
    return prepared ? deploy_applications(run, prepared->setting(), report_run)
                    : deploy_without_applications(run, prepared.error().text);
  }

  // Register the rules with a count of zero, so that the result lists any rule that was never
  // applied.
  for (const checkers::RuleSet* set : {&program_rules::runs, &program_rules::output})
    run.count(*set, 0);
  return KafkaSystem::deploy(run);
}

bool ApplicationSystem::can_reach(const Probe& probe, const Scenario& scenario) const {
  const bool is_request_probe =
      probe.name == restore_probe.name ||
      kind_with_probe(with_server_requests(kafka_request_kinds()), probe.name) != nullptr;
  return probe.on_client ? is_request_probe == has_programs(scenario)
                         : KafkaSystem::can_reach(probe, scenario);
}

Result<> ApplicationSystem::prepare(const Scenario& scenario) const {
  if (!has_programs(scenario)) return {};
  mask_secrets_of(scenario);
  const Result<Prepared, BaselineFailure>& prepared =
      prepare_applications(harness::sample(scenario, baseline_seed).scenario);
  return prepared ? Result<>() : Error(Errc::invalid_argument, prepared.error().text);
}

void ApplicationSystem::copy_unwritten(const Scenario& original, Scenario& copy) const {
  const std::vector<Program>& programs = spec_of(original).programs;
  for (Program& program : spec_of(copy).programs) {
    const auto same = std::ranges::find(programs, program.name, &Program::name);
    if (same != programs.end()) program.passed_values = same->passed_values;
  }
}

std::vector<Scenario> ApplicationSystem::retargeted(const Scenario& saved) const {
  if (!has_programs(saved)) return {};
  return retarget(saved,
                  prepare_applications(harness::sample(saved, baseline_seed).scenario)->baselines,
                  with_server_requests(kafka_request_kinds()));
}

std::vector<std::string> ApplicationSystem::settings_in_words(const Scenario& sampled) const {
  std::vector<std::string> words;
  for (const Program& program : spec_of(sampled).programs) {
    if (program.role() == Role::server) words.push_back("with " + program.name);
    if (program.role() == Role::client)
      words.insert(words.end(), {fmt::format("{}", fmt::join(program.command, " ")),
                                 std::string(name_of(program.guarantee))});
  }

  std::ranges::move(KafkaSystem::settings_in_words(sampled), std::back_inserter(words));
  return words;
}

void mask_secrets_of(const Scenario& scenario) {
  std::vector<std::string> secrets = secrets_of(spec_of(scenario).programs);
  std::erase_if(secrets, [](const std::string& id) { return !mistakes::fix_of(id).empty(); });
  if (secrets.empty()) return;

  // Other tools read these names in a result.
  std::string names = write_scenario(scenario);
  for (const auto& [guarantee, name] : names_of(checkers::Guarantee{}))
    names += fmt::format("\n{}", name);
  for (const CategoryInfo& kind : fault_categories()) names += fmt::format("\n{}", kind.name);
  for (const checkers::Rule& rule : program_rules::all())
    names += fmt::format("\n{}", rule.anomaly);
  keep_public(names);
  mask_in_output(secrets);
}

const ApplicationSystem& application_system() {
  static const ApplicationSystem system;
  return system;
}

}  // namespace faultline::harness
