#include "harness/hunt/profiles.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/check.h"
#include "base/sort.h"
#include "harness/scenario/scenario_file.h"
#include "harness/system.h"

namespace faultline::harness {
namespace {

constexpr std::string_view folder_of_libraries = "hunt/libraries/";

std::vector<Scenario> profiles_in_files(const System& system,
                                        bool (*is_wanted)(std::string_view path)) {
  std::vector<Scenario> profiles;
  for (const ScenarioFile& file : system.catalog().scenarios) {
    if (!is_wanted(file.path)) continue;
    ReadScenario read =
        read_scenario(system, file.text, std::filesystem::path(file.path).stem().string());
    ENSURE(read.problems.empty());
    for (Scenario& variant : system.hunting().variants_of(read.scenario))
      profiles.push_back(std::move(variant));
  }
  return profiles;
}

}  // namespace

std::vector<Scenario> library_profiles(const System& system) {
  return profiles_in_files(
      system, [](std::string_view path) { return path.starts_with(folder_of_libraries); });
}

std::vector<Scenario> built_in_profiles(const System& system) {
  std::vector<Scenario> profiles = profiles_in_files(system, [](std::string_view path) {
    return path == "random.toml" ||
           (path.starts_with("hunt/") && !path.starts_with(folder_of_libraries));
  });

  // The first profiles get the first runs. random.toml comes last, because its runs are the
  // longest.
  sort_range(profiles, {}, [](const Scenario& profile) {
    return std::pair(profile.name == "random", profile.name);
  });
  if (!profiles.empty()) return profiles;

  Scenario usual(system);
  usual.name = "usual-faults";
  system.hunting().add_usual_faults(usual);
  return {usual};
}

bool has_suspect_library(const Scenario& scenario) {
  const checkers::Rule& rule = checkers::rule_of(checkers::anomaly::call_overdue);
  return scenario.system->applies_rule(scenario, rule).value_or(false);
}

bool has_faults(const Scenario& scenario) {
  return !scenario.faults.empty() ||
         (!scenario.chaos.families.empty() && scenario.chaos.intensity.numerator > 0);
}

}  // namespace faultline::harness
