#include "app/plan/planned_run.h"

#include <algorithm>

namespace faultline::harness {
namespace {

// Under another seed, a request may come this much later.
constexpr Duration seed_margin = 5s;
// The group has rebalanced this long after a new instance was started.
constexpr Duration joining_time = 15s;

void set_length(FaultSpec& fault, Duration length) {
  (fault.lasts ? fault.lasts : fault.restart_after) = {{length, length}};
}

}  // namespace

Duration PlannedRun::duration() const {
  Duration end{};
  for (const FaultSpec& fault : faults) {
    const Duration reaction = fault.kind == FaultKind::add_instance ? joining_time : Duration{};
    end = std::max(end, fault.at.high + length_of(fault) + reaction);
  }
  return std::chrono::ceil<std::chrono::seconds>(end + wait) + 2s;
}

PlannedRun PlannedRun::prolonged() const {
  PlannedRun longer = *this;
  set_length(longer.faults.front(), extension->length);
  longer.extension.reset();
  if (extension->further_length) longer.outlast_retries(*extension->further_length);
  return longer;
}

void PlannedRun::outlast_retries(Duration length) {
  if (extension) {
    extension->further_length = length;
  } else {
    extension = {length_of(faults.front()) * 3 / 4, length, /*needs_retries=*/true};
  }
}

void PlannedRun::shorten_to(Duration length) {
  if (length_of(faults.front()) <= length) return;
  extension = {.after_hold = length / 2, .length = length_of(faults.front())};
  set_length(faults.front(), length);
}

PlannedRun PlannedRun::with_seed(std::uint64_t other) const {
  PlannedRun varied = *this;
  if (std::exchange(varied.seed, other) == baseline_seed && other != baseline_seed)
    varied.wait += seed_margin;
  return varied;
}

PlannedRun run_at(FaultCategory category, FaultForm form, const InjectionTime& time) {
  for (FaultSpec& fault : form) {
    fault.at = {time.armed, time.armed};
    fault.occurrence = time.occurrence;
  }
  return {.category = category,
          .faults = std::move(form),
          .wait = time.reached - time.armed,
          .target = time.target};
}

Scenario scenario_of(const PlannedRun& run, const Scenario& fault_free) {
  Scenario scenario = fault_free;
  if (run.tables) scenario.spec = *run.tables;
  if (run.has_irregular_input) scenario = with_irregular_input(scenario);
  scenario.faults = run.faults;
  scenario.duration = run.duration();

  for (Program& program : programs_of(scenario)) {
    if (program.role() != Role::client) continue;
    program.settle_always = run.settles;
    program.input_until = run.input_until;
    program.input_waits = run.input_waits;
    program.input_flows = run.input_flows;
    program.keeps_refused = run.keeps_refused;
    program.spare = std::ranges::count(run.faults, FaultKind::add_instance, &FaultSpec::kind);
  }
  return scenario;
}

Scenario with_irregular_input(Scenario scenario) {
  for (Program& program : programs_of(scenario))
    program.input_transactions = program.input_gaps = program.role() == Role::client;
  return scenario;
}

}  // namespace faultline::harness
