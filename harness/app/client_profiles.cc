// The hunt profiles in which real client libraries test our broker. scenarios/hunt/clients.toml
// defines the cluster and the faults, and this file combines that scenario with each library and
// each workload. The programs are in tests/clients/.
#include "harness/app/system.h"
#include "harness/systems/kafka/system.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

constexpr std::string_view client_libraries[] = {"librdkafka", "java", "franz-go"};

// The scenario file describes the transactional workload. This function derives the other
// workloads.
Scenario with_workload(Scenario profile, std::string_view workload) {
  Program& program = spec_of(profile).programs.front();
  if (workload == "group") program.guarantee = checkers::Guarantee::at_least_once;
  if (workload != "idempotent") return profile;

  // A producer that is started again would send its records again.
  program.count = 1;
  program.reads.clear();
  program.input_time = 0s;
  std::erase_if(profile.chaos.families,
                [](const auto& family) { return family.first.starts_with("restart_"); });
  return profile;
}

}  // namespace

std::vector<Scenario> ApplicationSystem::variants_of(const Scenario& profile) const {
  if (!has_programs(profile)) return {profile};

  std::vector<Scenario> variants;
  for (const std::string_view library : client_libraries) {
    for (const std::string workload : {"idempotent", "transactional", "group"}) {
      Scenario& variant = variants.emplace_back(with_workload(profile, workload));
      variant.name += "-" + std::string(library) + "-" + workload;
      spec_of(variant).programs.front().command = {"faultline-client-" + std::string(library),
                                                   workload};
    }
  }
  return variants;
}

std::string ApplicationSystem::missing_program(const Scenario& profile) const {
  const Program* program = has_programs(profile) ? applications_of(profile).front() : nullptr;
  if (program == nullptr ||
      sim::process::find_executable({program->command, {}, program->directory}))
    return {};
  return program->command.front();
}

}  // namespace faultline::harness
