#include "harness/hunt/profiles.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/check.h"
#include "base/sort.h"
#include "harness/scenario/scenario_file.h"
#include "harness/system.h"

namespace faultline::harness {

std::vector<Scenario> built_in_profiles(const System& system) {
  std::vector<Scenario> profiles;
  for (const ScenarioFile& file : system.catalog().scenarios) {
    if (file.path != "random.toml" && !file.path.starts_with("hunt/")) continue;
    ReadScenario read =
        read_scenario(system, file.text, std::filesystem::path(file.path).stem().string());
    ENSURE(read.problems.empty());
    for (Scenario& variant : system.hunting().variants_of(read.scenario))
      profiles.push_back(std::move(variant));
  }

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

bool has_faults(const Scenario& scenario) {
  return !scenario.faults.empty() ||
         (!scenario.chaos.families.empty() && scenario.chaos.intensity.numerator > 0);
}

}  // namespace faultline::harness
