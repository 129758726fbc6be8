#include "harness/programs/application/system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include "harness/programs/application/baseline.h"
#include "harness/programs/application/deployment.h"
#include "harness/programs/application/findings/diagnosis.h"
#include "harness/programs/application/records/channel.h"
#include "harness/systems/kafka/built_in_scenarios.h"

namespace faultline::harness {
namespace {

Catalog with_applications(Catalog catalog) {
  for (const RequestKind* kind : all_request_kinds())
    catalog.probes.insert(catalog.probes.end(), {&kind->before, &kind->after});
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
  if (has_programs(run.scenario)) return deploy_applications(run);

  // Register the rules with a count of zero, so that the result lists any rule that was never
  // applied.
  for (const checkers::RuleSet* set : {&program_rules::runs, &program_rules::output})
    run.count(*set, 0);
  return KafkaSystem::deploy(run);
}

bool ApplicationSystem::can_reach(const Probe& probe, const Scenario& scenario) const {
  const bool is_request_probe = kind_with_probe(probe.name) != nullptr;
  return probe.on_client ? is_request_probe == has_programs(scenario)
                         : KafkaSystem::can_reach(probe, scenario);
}

Result<> ApplicationSystem::prepare(const Scenario& scenario) const {
  if (!has_programs(scenario)) return {};
  const Result<Baseline>& baseline = baseline_of(harness::sample(scenario, baseline_seed).scenario);
  return baseline ? Result<>() : baseline.error();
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

const ApplicationSystem& application_system() {
  static const ApplicationSystem system;
  return system;
}

bool reads_output_of(const Program& reader, const Program& writer) {
  return std::ranges::find_first_of(reader.reads, outputs_of(writer)) != reader.reads.end();
}

std::vector<const Program*> applications_of(const Scenario& scenario) {
  std::vector<const Program*> waiting;
  for (const Program& program : spec_of(scenario).programs) {
    if (program.role() == Role::client) waiting.push_back(&program);
  }

  const auto rank_of = [&](const Program* reader) {
    const auto is_upstream = [&](const Program* writer) {
      return writer != reader && reads_output_of(*reader, *writer);
    };
    return std::pair(std::ranges::any_of(waiting, is_upstream), reader->reads.empty());
  };

  std::vector<const Program*> sorted;
  while (!waiting.empty()) {
    sorted.push_back(*std::ranges::min_element(waiting, {}, rank_of));
    std::erase(waiting, sorted.back());
  }
  return sorted;
}

const Program* program_named(const Scenario& scenario, std::string_view name) {
  const auto found = std::ranges::find(spec_of(scenario).programs, name, &Program::name);
  return found == spec_of(scenario).programs.end() ? nullptr : &*found;
}

bool has_input(const Scenario& scenario, const Program& application) {
  return !application.reads.empty() ||
         (application.confirms.empty() && !applications_of(scenario).front()->reads.empty());
}

bool takes_irregular_input(const Scenario& scenario) {
  const std::vector<const Program*> all = applications_of(scenario);
  return all.size() == 1 && !all.front()->reads.empty() &&
         std::ranges::all_of(all.front()->reads, is_topic);
}

PassedEnvironment secrets_of(const Scenario& scenario) {
  std::vector<std::string> names;
  for (const Program& program : spec_of(scenario).programs)
    names.insert(names.end(), program.pass_environment.begin(), program.pass_environment.end());

  const Result<PassedEnvironment> passed = PassedEnvironment::of(names);
  return passed ? *passed : PassedEnvironment();
}

}  // namespace faultline::harness
