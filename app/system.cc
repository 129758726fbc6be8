#include "app/system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include "app/deployment.h"
#include "app/explain/causes.h"
#include "app/explain/rules.h"
#include "app/plan/fault_kinds.h"
#include "app/plan/fault_plan.h"
#include "app/plan/retarget.h"
#include "app/prepare.h"
#include "harness/campaign/credentials.h"
#include "harness/campaign/masked_output.h"
#include "harness/programs/passed_environment.h"
#include "harness/scenario/scenario_file.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

Catalog with_applications(Catalog catalog) {
  for (const RequestKind* kind : all_request_kinds())
    catalog.probes.insert(catalog.probes.end(), {&kind->before, &kind->after});
  catalog.probes.insert(catalog.probes.end(), {&restore_probe, &takeover_probe});
  catalog.rules.assign(program_rules::all().begin(), program_rules::all().end());

  return catalog;
}

}  // namespace

ApplicationSystem::ApplicationSystem() : System(with_applications(cluster().catalog())) {}

Topology ApplicationSystem::topology(const Scenario& scenario) const {
  Topology topology = cluster_.topology(scenario);
  if (!has_programs(scenario)) return topology;

  topology.has_server_programs = false;
  if (has_servers(scenario)) topology.files.clear();
  const NodeNames admins = topology.clients;
  add_programs(topology, programs_of(scenario));
  if (cluster().tests_library(scenario))
    topology.clients.insert(topology.clients.end(), admins.begin(), admins.end());
  topology.sets.push_back({"all programs", topology.programs, true});
  topology.has_turns = std::ranges::any_of(programs_of(scenario), &Program::input_turns);

  // A program resolves only the names that its machine knew at startup, so no broker can be
  // renamed.
  std::erase_if(topology.own_faults, [](FaultKind kind) {
    return kind == FaultKind::rename_host || is_of_operator(kind) || is_of_server_program(kind);
  });
  for (const FaultInfo& info : fault_infos()) {
    if (is_of_program(info.kind)) topology.own_faults.push_back(info.kind);
  }
  if (std::ranges::none_of(programs_of(scenario), &Program::real_time))
    topology.own_faults.push_back(FaultKind::late_thread);
  return topology;
}

std::unique_ptr<Deployment> ApplicationSystem::deploy(Run& run) const {
  if (cluster().tests_library(run.scenario)) return cluster().deploy_library(run);
  if (has_programs(run.scenario)) {
    const Result<Prepared, BaselineFailure>& prepared = prepare_applications(run.scenario);
    return prepared ? deploy_applications(run, prepared->setting(), report_run)
                    : deploy_without_applications(run, prepared.error().text);
  }

  // Register the rules with a count of zero, so that the result lists any rule that was never
  // applied.
  for (const checkers::RuleSet* set : {&program_rules::runs, &program_rules::output})
    run.count(*set, 0);
  return cluster_.deploy(run);
}

void ApplicationSystem::sample(SampledScenario& drawn) const {
  cluster_.sample(drawn);
  if (cluster().tests_library(drawn.scenario)) cluster().sample_library(drawn);
}

bool ApplicationSystem::can_reach(const Probe& probe, const Scenario& scenario) const {
  if (const RequestKind* const kind = kind_with_probe(probe.name);
      probe.on_client && cluster().tests_library(scenario))
    return kind == &request_kinds::other_request ||
           std::ranges::contains(cluster().request_kinds(), kind);
  const bool is_request_probe = probe.name == restore_probe.name ||
                                probe.name == takeover_probe.name ||
                                kind_with_probe(probe.name) != nullptr;
  return probe.on_client ? is_request_probe == has_programs(scenario)
                         : cluster_.targeting().can_reach(probe, scenario);
}

Result<> ApplicationSystem::prepare(const Scenario& scenario) const {
  if (!has_programs(scenario)) return {};
  mask_secrets_of(scenario);
  if (cluster().tests_library(scenario)) {
    const std::string missing = missing_program(scenario);
    return missing.empty() ? Result<>() : Error(Errc::not_found, missing + " is not in PATH");
  }
  const Result<Prepared, BaselineFailure>& prepared =
      prepare_applications(harness::sample(scenario, baseline_seed).scenario);
  return prepared ? Result<>() : Error(Errc::invalid_argument, prepared.error().text);
}

void ApplicationSystem::copy_unwritten(const Scenario& original, Scenario& copy) const {
  const std::vector<Program>& programs = programs_of(original);
  for (Program& program : programs_of(copy)) {
    const auto same = std::ranges::find(programs, program.name, &Program::name);
    if (same != programs.end()) program.passed_values = same->passed_values;
  }
}

std::vector<Scenario> ApplicationSystem::retargeted(const Scenario& saved) const {
  if (!has_programs(saved) || cluster().tests_library(saved)) return {};
  return retarget(saved,
                  prepare_applications(harness::sample(saved, baseline_seed).scenario)->baselines);
}

std::vector<Scenario> ApplicationSystem::variants_of(const Scenario& profile) const {
  return has_programs(profile) ? cluster().client_profiles(profile) : std::vector{profile};
}

std::string ApplicationSystem::missing_program(const Scenario& profile) const {
  for (const Program* program : applications_of(profile)) {
    if (!sim::process::find_executable({program->command, {}, program->directory}))
      return program->command.front();
  }
  return {};
}

std::vector<std::string> ApplicationSystem::settings_in_words(const Scenario& sampled) const {
  std::vector<std::string> words;
  for (const Program& program : programs_of(sampled)) {
    if (program.role() == Role::server) words.push_back("with " + program.name);
    if (program.role() == Role::client)
      words.push_back(fmt::format("{}", fmt::join(program.command, " ")));
    if (program.suspect == Suspect::library && program.parameters.contains("seed"))
      words.push_back("seed=" + program.parameters.at("seed").text);
    if (!program.writes.empty()) words.emplace_back(name_of(program.guarantee));
  }

  std::ranges::move(cluster_.reporting().settings_in_words(sampled), std::back_inserter(words));
  return words;
}

std::vector<Secret> secrets_of(std::span<const Program> programs) {
  std::vector<Secret> secrets = credentials_in_environment();
  for (const auto& [name, value] : passed_variables(programs)) {
    std::ranges::move(secrets_in_variable(name, value), std::back_inserter(secrets));
    if (name == login_variable)
      secrets.emplace_back(value.reveal().substr(value.reveal().find(':') + 1));
  }
  return secrets;
}

void mask_secrets_of(const Scenario& scenario) {
  std::vector<Secret> secrets = secrets_of(programs_of(scenario));
  for (const Fix& fix : general_fixes()) std::erase(secrets, Secret(std::string(fix.id)));
  for (const ServerKind* kind : server_kinds()) {
    for (const Fix& fix : kind->fixes) std::erase(secrets, Secret(std::string(fix.id)));
  }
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
