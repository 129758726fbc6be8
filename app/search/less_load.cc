#include "app/search/less_load.h"

#include <algorithm>

namespace faultline::harness {
namespace {

Scenario with_input_limit(Scenario scenario, std::int64_t limit) {
  for (Program& program : programs_of(scenario)) {
    if (program.role() == Role::client) program.input_limit = limit;
  }
  return scenario;
}

/// With less load, the request that a fault has hit may not come. So it takes its row's first one.
Scenario with_early_faults(Scenario scenario) {
  for (FaultSpec& fault : scenario.faults) {
    if (!fault.request.empty()) fault.at = {};
  }
  return scenario;
}

}  // namespace

std::optional<FailedRun> with_less_load(const FailedRun& failed, std::int64_t load,
                                        const SearchRunner& runner,
                                        const std::function<bool()>& stop) {
  const std::string& check = failed.result.findings.front().check;
  const auto compares_output = [](const Program& one) { return !one.writes.empty(); };
  // Without a fault, nothing would show that the check fails only for lack of input.
  if (check.empty() || failed.scenario.faults.empty() ||
      std::ranges::any_of(programs_of(failed.scenario), compares_output))
    return std::nullopt;

  for (const Scenario& whole : {with_early_faults(failed.scenario), failed.scenario}) {
    for (std::int64_t limit = 1; limit < load && !stop(); limit *= 2) {
      FailedRun smaller{with_input_limit(whole, limit), failed.seed, {}, failed.number};
      smaller.result = runner.run(smaller.scenario, smaller.seed, {}, {}).whole;
      if (!smaller.result.has_failed() || smaller.result.findings.front().check != check ||
          !smaller.result.doubts.empty())
        continue;

      Scenario fault_free = smaller.scenario;
      fault_free.faults.clear();
      if (!runner.run(fault_free, smaller.seed, {}, {}).whole.has_failed()) return smaller;
    }
  }
  return std::nullopt;
}

}  // namespace faultline::harness
