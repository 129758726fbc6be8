#include "harness/shrink/real_failure.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/scenario/scenario_file.h"
#include "harness/why/violation.h"

namespace faultline::harness {
namespace {

constexpr std::uint64_t seeds_per_round = 8;
constexpr Duration fault_time_spread = 200ms;
constexpr Duration process_start_max = 500ms;

Scenario with_varied_times(Scenario scenario) {
  for (FaultSpec& fault : scenario.faults) {
    fault.at = {std::max(fault.at.low - fault_time_spread, Duration{}),
                std::max(fault.at.high, std::min<Duration>(fault.at.high + fault_time_spread,
                                                           scenario.duration - 1ms))};
    if (fault.restart_after && fault.restart_after->high < scenario.duration)
      fault.restart_after->high += process_start_max;
  }
  return scenario;
}

bool has_reason(const RunOutcome& outcome, const Reason& reason) {
  return reason.variant.empty() ? outcome.has(reason.rule)
                                : std::ranges::count(outcome.reasons, reason) > 0;
}

}  // namespace

Scenario scenario_as_run(const Scenario& sampled, std::span<const RunEvent> events) {
  const Topology topology = topology_of(sampled);
  Scenario as_run = sampled;
  as_run.faults.clear();
  for (FaultSpec fault : sampled.faults) {
    std::optional<Duration> at;
    std::string nodes;
    for (const RunEvent& event : events) {
      if (event.role != RunEvent::Role::fault || !event.is_about(fault_subject(fault.id))) continue;
      at = event.at - Time{};
      nodes += (nodes.empty() ? "" : ", ") + event.node;
    }
    if (!at) continue;

    // A fault at a client's probe or request depends on that moment, and not on the time.
    if (fault.when.empty() && !holds_message(fault.kind)) {
      fault.at = {*at, *at};
      fault.delay.reset();
      if (find_role(topology, fault.node) != nullptr) fault.node = nodes;
    }
    as_run.faults.push_back(std::move(fault));
  }
  return as_run;
}

RealFailureSearch search_seed_for(const Failure& real, unsigned jobs,
                                  const std::function<bool()>& stop) {
  const Reason& reason = real.real_reason;
  Scenario planned = real.scenario;
  if (checkers::is_loss(reason.rule)) planned = forbidding_loss(planned);
  // Only the faults are taken over, because the user has consented to the commands of `planned`.
  Scenario happened = planned;
  happened.faults = real.as_run->faults;

  std::vector<std::pair<Scenario, std::string>> variants{
      {happened, "at the times and nodes at which they hit"},
      {planned, "at the times and roles of the scenario"},
      {with_varied_times(planned),
       "at the roles of the scenario, and at slightly different times"}};
  std::erase_if(variants, [](const auto& one) { return !problems_of(one.first).empty(); });

  RealFailureSearch search;
  for (std::uint64_t seed = real.seed; !search.found && !stop(); seed += seeds_per_round) {
    std::vector<Candidate> candidates;
    for (const auto& [scenario, how] : variants) {
      for (std::uint64_t i = 0; i < seeds_per_round; ++i)
        candidates.push_back({&scenario, seed + i});
    }

    const auto take = [&](std::size_t index, const RunOutcome& outcome) {
      ++search.runs;
      if (search.found || !has_reason(outcome, reason)) return;
      search.found = Failure{
          .scenario = *candidates[index].scenario,
          .seed = candidates[index].seed,
          .rule = reason.rule,
          .program = real.program,
          .origin = fmt::format(
              "Seed {} shows the real run's {} in the simulator, with the faults {}.",
              candidates[index].seed, reason.rule, variants[index / seeds_per_round].second)};
    };
    run_candidates(candidates, jobs, outcome_of_run,
                   {take, [] {}, [&] { return search.found || stop(); }});
  }
  return search;
}

}  // namespace faultline::harness
