#include "campaign/hunt/grounds.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "trial/fault_reach.h"
#include "trial/scenario_file.h"
#include "trial/targets.h"

namespace faultline::hunt {
namespace {

// A correct broker survives these only in a cluster that was set up for them. Damage needs other copies, and a clock that
// steps by days makes retention delete.
bool needs_precautions(trial::FaultKind kind) { return trial::destroys_data(kind) || kind == trial::FaultKind::clock_step; }

// The node of the same role in `scenario`. If it has none, the word stays, and the fault misses.
std::string same_role_in(const trial::Scenario& scenario, const std::string& node) {
  using Kind = trial::Target::Kind;
  const std::optional<trial::Target> target = trial::parse_target(node);
  if (!target) return node;
  const std::string role = node.substr(0, node.size() - target->partition.size() - target->key.size());
  if (!target->partition.empty()) return scenario.topics.empty() ? "brokers" : role + scenario.topics.front().name + "-0";
  if (target->kind == Kind::group_coordinator && !groups_of(scenario).empty()) return role + groups_of(scenario).front()->name;
  if (target->kind == Kind::transaction_coordinator && !scenario.pipelines.empty())
    return role + transactional_id_of(scenario.pipelines.front(), 0);
  return node;
}

}  // namespace

std::vector<trial::Scenario> built_in_grounds() {
  static constexpr std::pair<std::string_view, std::string_view> files[] = {
#include "grounds.inc"
  };
  std::vector<trial::Scenario> grounds;
  for (const auto& [name, text] : files) {
    trial::ReadScenario read = trial::read_scenario(text, name);
    ENSURE(read.problems.empty());
    grounds.push_back(std::move(read.scenario));
  }
  return grounds;
}

bool promises_timing(const trial::Scenario& ground) {
  return ground.liveness.write_stall || ground.checks.produce_p99 || !ground.properties.empty();
}

bool has_faults(const trial::Scenario& scenario) {
  return !scenario.faults.empty() || (!scenario.chaos.families.empty() && scenario.chaos.intensity.numerator > 0);
}

trial::Scenario with_usual_faults(trial::Scenario scenario) {
  const std::vector<trial::Scenario> grounds = built_in_grounds();
  const trial::Chaos& usual = std::ranges::find(grounds, "random", &trial::Scenario::name)->chaos;
  scenario.chaos = {.from = std::min(usual.from, scenario.duration / 4), .families = {}};
  const trial::FaultReach reach(scenario);
  for (auto [name, family] : usual.families) {
    const trial::FaultKind kind = *family_kind(name, family);
    family.node = same_role_in(scenario, family.node);
    if (!needs_precautions(kind) && !reach.miss(kind, family)) scenario.chaos.families.emplace(name, family);
  }
  scenario.liveness.write_stall.reset();
  scenario.checks.produce_p99.reset();
  scenario.properties.clear();
  return scenario;
}

}  // namespace faultline::hunt
