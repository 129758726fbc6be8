// The strategies by which a hunt chooses its next run. The functions are pure. Each result is an
// ordinary sampled scenario, which `faultline run` can repeat and `faultline shrink` can reduce.
// docs/guides/testing/hunting.md compares the strategies.
#pragma once

#include <cstdint>
#include <span>

#include "base/random.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

struct Attempt {
  harness::Scenario scenario;  // Already sampled.
  std::uint64_t seed = 0;

  bool operator==(const Attempt&) const = default;
};

/// Samples a run with all of the profile's fault families, clients and knobs at once, at the stated
/// rates.
Attempt sample_random(const harness::Scenario& profile, std::uint64_t seed);

/// Varies the rates of clients, the actions of admins and the settings in a sample of `profile`. A
/// profile without `swarm`, or with a bound on times, means exactly its workload, and keeps it.
void vary_workload(const Scenario& profile, Scenario& sampled, RandomStream& random);

/// Samples a run with only a few fault families, each at a much higher rate, and with whatever the
/// profile's own `swarm` leaves enabled (Groce et al., "Swarm Testing", ISSTA 2012).
Attempt sample_swarm(const harness::Scenario& profile, std::uint64_t seed);

/// Returns `parent` with different faults around `near`, a time. Some are triggered by one
/// of `probes`. The seed is kept, so the run is the same up to the first change. One in four also
/// gets another workload. Requires: `parent` comes from `profile`.
Attempt mutate(const harness::Scenario& profile, const Attempt& parent, Duration near,
               std::span<const std::string> probes, RandomStream& random);

}  // namespace faultline::harness
