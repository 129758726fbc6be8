#include "harness/shrink/needs.h"

#include <fmt/format.h>

#include <string_view>

#include "harness/faults/words.h"
#include "harness/run/run.h"
#include "harness/steps/step_reader.h"

namespace faultline::harness {
namespace {

std::string node_text(const Topology& topology, const std::string& node) {
  const bool is_role = node == actor || node == subject || find_role(topology, node) != nullptr;
  return is_role ? "the " + std::string(role_in(node)) : node;
}

}  // namespace

std::string fault_text(const Topology& topology, const FaultSpec& fault) {
  const harness::FaultInfo& info = harness::info_of(fault.kind);
  // The word "partition" alone would suggest a topic partition.
  const bool is_cut = fault.kind == harness::FaultKind::partition;
  std::string text = is_cut ? "network partition" : spoken(info.name);
  if (!fault.thread.empty()) text += " '" + fault.thread + "'";

  const bool of_all =
      fault.kind == harness::FaultKind::split || fault.kind == harness::FaultKind::swizzle;
  if (!fault.groups.empty()) {
    text += " into " + groups_text(fault.groups);
  } else if (info.takes_peer) {
    text += fmt::format(" between {} and {}", node_text(topology, fault.node),
                        harness::peer_text(fault.peer));
  } else if (!of_all) {
    text += " of " + node_text(topology, fault.node);
  }

  const std::string request =
      fault.occurrence == 1 ? "the first " + fault.when
                            : fmt::format("occurrence {} of {}", fault.occurrence, fault.when);
  text += fault.when.empty() ? " at " : fmt::format(" at {} after ", request);
  text += in_seconds(fault.at.low);
  if (fault.turn > 0)
    text += fmt::format(" of {} {}", topology.has_episodes ? "episode" : "turn", fault.turn);
  return fault.lasts ? text + " for " + in_seconds(fault.lasts->low) : text;
}

std::string setting_text(const System& system, const Setting& setting) {
  for (const auto& [stated, name] : system.catalog().setting_names) {
    if (stated == setting.key + "=" + setting.value) return std::string(name);
  }
  if (setting.key == "bug") return "bug " + setting.value;
  if (setting.value == "true") return spoken(setting.key);
  const std::string text = setting.key + "=" + setting.value;
  const bool is_known_by_its_key = setting.owner.empty() || setting.owner.ends_with("config");
  return is_known_by_its_key ? text : text + " of " + setting.owner;
}

std::vector<std::string> needs_of(const harness::Scenario& scenario) {
  const Topology topology = topology_of(scenario);
  std::vector<std::string> needs;
  for (const FaultSpec& fault : scenario.faults) needs.push_back(fault_text(topology, fault));
  for (const ScenarioStep& step : scenario.steps) {
    if (step != idle_step() && !is_rejection(step)) needs.push_back("step " + step_text(step));
  }
  for (const Setting& setting : settings_of(scenario))
    needs.push_back(setting_text(*scenario.system, setting));
  for (std::string& need : scenario.system->shrinking().needs(scenario))
    needs.push_back(std::move(need));
  return needs;
}

}  // namespace faultline::harness
