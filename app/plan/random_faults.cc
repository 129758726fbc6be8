#include "app/plan/random_faults.h"

#include <algorithm>

#include "app/model/applications.h"
#include "harness/faults/topology.h"

namespace faultline::harness {
namespace {

constexpr std::int64_t random_faults_per_run = 6;  // Swarm testing disables half of these faults.
constexpr Duration random_fault_length_max = 60s;

// Adds a family of random faults modelled on `fault`. If `waits` is set, they wait for the probe
// of `fault`. Otherwise they occur at random times.
void add_family(Chaos& chaos, FaultCategory category, const FaultSpec& fault, bool waits) {
  FaultFamily family{fault, fault.kind};
  if (family.lasts) family.lasts = {{100ms, std::min(family.lasts->high, random_fault_length_max)}};
  if (family.latency) family.latency->low = std::min<Duration>(family.latency->low, 100ms);
  family.restart_after.reset();

  if (!waits) {
    family.when.clear();
    family.error.clear();
    if (family.node == actor) family.node = "clients";
    if (family.node == subject) family.node = "brokers";
  }

  std::string name = std::string(info_of(category).name) + (waits ? " " + family.when : "");
  std::ranges::replace(name, ' ', '-');
  chaos.families.emplace(name, family);
}

}  // namespace

Scenario random_scenario(const FaultSetting& setting, std::span<const Moment> moments,
                         std::span<const FaultCategory> categories) {
  const AppTrace& baseline = setting.baseline;
  Scenario scenario = setting.fault_free;
  scenario.swarm = {SwarmGroup::chaos};
  const bool is_system = baseline.system->began.has_value();
  const Time work_ended = is_system ? baseline.last_input() : baseline.last_output();
  const Duration until =
      std::chrono::ceil<std::chrono::seconds>(std::max<Duration>(work_ended - baseline.began, 1s));
  scenario.chaos.until = until;
  scenario.duration = until + baseline.client.timeouts.session + 10s;

  for (const FaultCategory category : categories) {
    const auto add_first_form = [&](const Moment& moment, bool waits) {
      const std::vector<FaultForm> forms = forms_of(category, moment, setting);
      if (!forms.empty() && category != FaultCategory::change &&
          suits_combinations(forms.front().front()))
        add_family(scenario.chaos, category, forms.front().front(), waits);
    };
    for (const Moment& moment : moments) add_first_form(moment, true);
    // A fault at a random time would mostly come before a system is prepared.
    if (!is_system) add_first_form({cluster().request_kinds().front(), true}, false);
  }

  const Duration every = until * std::ssize(scenario.chaos.families) / random_faults_per_run;
  for (auto& [name, family] : scenario.chaos.families)
    family.every = std::chrono::ceil<std::chrono::seconds>(every);
  return scenario;
}

bool suits_combinations(const FaultSpec& fault) {
  using enum FaultKind;
  return fault.kind != power_loss && fault.kind != missing_topic &&
         fault.kind != missing_partition && fault.kind != refuse_record &&
         !changes_input(fault.kind) && fault.release_when.empty();
}

}  // namespace faultline::harness
