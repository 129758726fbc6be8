#include "harness/real/fit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/faults/fault_reach.h"
#include "harness/steps/step_reader.h"
#include "harness/system.h"

namespace faultline::harness {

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
  change_fault_steps(scenario, [&](const FaultSpec& fault) {
    Topology with_lists = topology;
    add_lists(with_lists, fault);
    return !leave_out(simulated_part(whole, with_lists, fault.kind, fault));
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
    const auto is_fault = [&](const ScenarioStep& step) {
      return fault_of(*one.system, step).has_value();
    };
    return !one.faults.empty() || !one.chaos.families.empty() ||
           std::ranges::any_of(one.steps, is_fault);
  };
  if (has_faults(whole) && !has_faults(scenario))
    return Error(Errc::unsupported, fmt::format("all of its faults need the simulator: {}",
                                                fmt::join(left_out, ", ")));
  TRY(check_fitted_steps(scenario));
  scenario.real->left_out = std::move(left_out);
  return scenario;
}

}  // namespace faultline::harness
