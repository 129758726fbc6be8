#include "harness/hunt/profiles.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "harness/faults/fault_reach.h"
#include "harness/faults/targets.h"
#include "harness/scenario/scenario_file.h"

namespace faultline::harness {
namespace {

// A correct broker survives these only in a cluster that was set up for them. Damage needs other copies, and a clock that
// steps by days makes retention delete.
bool needs_precautions(harness::FaultKind kind) { return harness::destroys_data(kind) || kind == harness::FaultKind::clock_step; }

// The node of the same role in `scenario`. If it has none, the word stays, and the fault misses.
std::string same_role_in(const harness::Scenario& scenario, const std::string& node) {
  using Kind = harness::Target::Kind;
  const std::optional<harness::Target> target = harness::parse_target(node);
  if (!target) return node;
  const std::string role = node.substr(0, node.size() - target->partition.size() - target->key.size());
  if (!target->partition.empty()) return scenario.topics.empty() ? "brokers" : role + scenario.topics.front().name + "-0";
  if (target->kind == Kind::group_coordinator && !groups_of(scenario).empty()) return role + groups_of(scenario).front()->name;
  if (target->kind == Kind::transaction_coordinator && !scenario.pipelines.empty())
    return role + transactional_id_of(scenario.pipelines.front(), 0);
  return node;
}

}  // namespace

std::vector<harness::Scenario> built_in_profiles() {
  static constexpr std::pair<std::string_view, std::string_view> files[] = {
#include "profiles.inc"
  };
  std::vector<harness::Scenario> profiles;
  for (const auto& [name, text] : files) {
    harness::ReadScenario read = harness::read_scenario(text, name);
    ENSURE(read.problems.empty());
    profiles.push_back(std::move(read.scenario));
  }
  return profiles;
}

bool promises_timing(const harness::Scenario& profile) {
  return profile.liveness.write_stall || profile.checks.produce_p99 || !profile.properties.empty();
}

bool has_faults(const harness::Scenario& scenario) {
  return !scenario.faults.empty() || (!scenario.chaos.families.empty() && scenario.chaos.intensity.numerator > 0);
}

harness::Scenario with_usual_faults(harness::Scenario scenario) {
  const std::vector<harness::Scenario> profiles = built_in_profiles();
  const harness::Chaos& usual = std::ranges::find(profiles, "random", &harness::Scenario::name)->chaos;
  scenario.chaos = {.from = std::min(usual.from, scenario.duration / 4), .families = {}};
  const harness::FaultReach reach(scenario);
  for (auto [name, family] : usual.families) {
    const harness::FaultKind kind = *family_kind(name, family);
    family.node = same_role_in(scenario, family.node);
    if (!needs_precautions(kind) && !reach.miss(kind, family)) scenario.chaos.families.emplace(name, family);
  }
  scenario.liveness.write_stall.reset();
  scenario.checks.produce_p99.reset();
  scenario.properties.clear();
  return scenario;
}

}  // namespace faultline::harness
