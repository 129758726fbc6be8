// Everything that a mutation adds comes from another sample of the same profile, so a scenario
// always stays within what the profile allows.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "harness/hunt/profiles.h"
#include "harness/hunt/strategies.h"
#include "harness/run/run.h"
#include "harness/scenario/sampling.h"

namespace faultline::harness {

namespace {

constexpr std::int64_t mutation_steps_max = 4;

class Mutation {
 public:
  Mutation(const harness::Scenario& profile, harness::Scenario parent, Duration near,
           RandomStream& random)
      : profile_(profile), near_(near), random_(random), child_(std::move(parent)) {
    harness::Scenario other = child_;
    other.faults = profile.faults;
    other.chaos = profile.chaos;
    donors_ = harness::sample(other, random.next()).scenario.faults;
  }

  void step(std::span<const std::string> probes) {
    if (donors_.empty()) return;
    const harness::FaultSpec donor = any_of(donors_);
    if (!is_of_family(donor)) return sample_again(donor);
    if (profile_.system->hunting().promises_timing(profile_)) return;
    switch (random_.below(5)) {
      case 0: return add(donor);
      case 1: return add(targeted(donor, probes));
      case 2: return add(own_or(donor));
      case 3: return add(targeted(own_or(donor), probes));
      default: return thin_out();
    }
  }

  const harness::Scenario& child() const { return child_; }

 private:
  harness::FaultSpec any_of(const std::vector<harness::FaultSpec>& faults) {
    return faults[random_.below(faults.size())];
  }

  static std::string family_of(const harness::FaultSpec& fault) {
    return fault.id.substr(0, fault.id.rfind('-'));
  }
  bool is_of_family(const harness::FaultSpec& fault) const {
    return profile_.chaos.families.contains(family_of(fault));
  }

  void sample_again(const harness::FaultSpec& donor) {
    const auto own = std::ranges::find(child_.faults, donor.id, &harness::FaultSpec::id);
    if (own != child_.faults.end()) *own = donor;
  }

  // Picks one of the child's own faults at random. Falls back to `donor` if the pick is not from a
  // chaos family.
  harness::FaultSpec own_or(const harness::FaultSpec& donor) {
    if (child_.faults.empty()) return donor;
    const harness::FaultSpec own = any_of(child_.faults);
    return is_of_family(own) ? own : donor;
  }

  // Samples a duration between microseconds and `longest`. All orders of magnitude are equally
  // likely.
  Duration up_to(Duration longest) {
    const std::int64_t halvings = random_.between(0, 10);
    return random_.between(Duration{}, longest / (std::int64_t{1} << halvings));
  }

  // Makes the fault wait for a random probe, unless it already waits for a probe or a role.
  harness::FaultSpec targeted(harness::FaultSpec fault, std::span<const std::string> probes) {
    if (probes.empty() || waits_for_target(topology_of(child_), fault)) return fault;
    fault.when = random_.pick(probes);
    const Duration delay = up_to(50ms);
    fault.delay = {delay, delay};
    return fault;
  }

  // Adds the fault shortly after `near_`. A probe-triggered fault is armed shortly before `near_`
  // instead.
  void add(harness::FaultSpec fault) {
    const Duration last = profile_.chaos.until.value_or(child_.duration) - 1ns;
    const Duration distance = up_to(1s);
    const Duration at = std::clamp(fault.when.empty() ? near_ + distance : near_ - distance,
                                   profile_.chaos.from, last);
    fault.at = {at, at};
    fault.id = family_of(fault) + "-" + std::to_string(random_.next() >> 24);
    child_.faults.push_back(std::move(fault));
  }

  // Removes some later faults, because they may undo the damage from a rare state before a check
  // sees that damage.
  void thin_out() {
    std::erase_if(child_.faults, [&](const harness::FaultSpec& fault) {
      return fault.at.low > near_ && is_of_family(fault) && random_.chance({1, 2});
    });
  }

  const harness::Scenario& profile_;
  const Duration near_;
  RandomStream& random_;
  harness::Scenario child_;
  std::vector<harness::FaultSpec> donors_;
};

}  // namespace

Attempt mutate(const harness::Scenario& profile, const Attempt& parent, Duration near,
               std::span<const std::string> probes, RandomStream& random) {
  Mutation mutation(profile, parent.scenario, near, random);
  for (std::int64_t left = random.between(1, mutation_steps_max); left > 0; --left)
    mutation.step(probes);
  Attempt child{harness::sample(mutation.child(), parent.seed).scenario, parent.seed};
  if (random.chance({1, 4})) vary_workload(profile, child.scenario, random);
  return child;
}

}  // namespace faultline::harness
