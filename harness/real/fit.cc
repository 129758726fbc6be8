#include "harness/real/fit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/faults/fault_reach.h"
#include "harness/system.h"

namespace faultline::harness {
namespace {

// Names what the fault needs from the simulator. Returns an empty string if it needs nothing.
std::string simulated_part(const Scenario& scenario, const Topology& topology, FaultKind kind,
                           const FaultParameters& fault) {
  const std::string_view name = info_of(kind).name;
  if (!can_hit_real_servers(kind)) return std::string(name);

  const System& system = *scenario.system;
  for (const std::string& when : {fault.when, fault.release_when}) {
    const Probe* const probe = system.catalog().find_probe(when);
    if (probe != nullptr && !system.targeting().can_reach(*probe, scenario))
      return fmt::format("{} at the probe {}", name, when);
  }
  // The simulator could hit this target, or else the scenario would have been refused.
  if (miss_of(system, topology, kind, fault))
    return fault.node.empty() ? std::string(name) : fmt::format("{} of {}", name, fault.node);
  return {};
}

}  // namespace

bool can_hit_real_servers(FaultKind kind) {
  return kind == FaultKind::kill || kind == FaultKind::stop || kind == FaultKind::pause ||
         (kind >= FaultKind::partition && kind <= FaultKind::slow_network);
}

Result<Scenario> fit_to_real_servers(Scenario scenario, const RealSite& site) {
  if (!scenario.bugs.empty())
    return Error(Errc::unsupported, "the known bug " + scenario.bugs.front() +
                                        " can be enabled only in the simulator");
  scenario.real = site;
  std::vector<std::string> left_out = TRY(scenario.system->hosting().fit_to_real_servers(scenario));
  const auto leave_out = [&](const std::string& part) {
    if (!part.empty() && std::ranges::count(left_out, part) == 0) left_out.push_back(part);
    return !part.empty();
  };

  // A topology may refer to its scenario, whose faults change below.
  const Scenario whole = scenario;
  const Topology topology = topology_of(whole);
  std::erase_if(scenario.faults, [&](const FaultSpec& fault) {
    return leave_out(simulated_part(whole, topology, fault.kind, fault));
  });
  for (const auto& [name, family] : whole.chaos.families) {
    if (leave_out(simulated_part(whole, topology, *family_kind(name, family), family)))
      scenario.chaos.families.erase(name);
  }

  if (std::exchange(scenario.buggify, false)) leave_out("buggify");
  if (std::exchange(scenario.random_schedule, false)) leave_out("random_schedule");
  if (std::exchange(scenario.disk, {}) != DiskModel()) leave_out("[disk]");
  if (!std::exchange(scenario.branches, {}).empty()) leave_out("[[branch]]");

  const auto has_faults = [](const Scenario& one) {
    return !one.faults.empty() || !one.chaos.families.empty();
  };
  if (has_faults(whole) && !has_faults(scenario))
    return Error(Errc::unsupported, fmt::format("all of its faults need the simulator: {}",
                                                fmt::join(left_out, ", ")));
  scenario.real->left_out = std::move(left_out);
  return scenario;
}

}  // namespace faultline::harness
