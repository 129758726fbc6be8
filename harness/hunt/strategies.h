// How a hunt comes by its next run. Pure: each result is an ordinary drawn scenario, which `faultline run` repeats and `faultline
// shrink` takes apart. docs/testing/hunting.md compares the strategies.
#pragma once

#include <cstdint>
#include <span>

#include "base/random.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

struct Attempt {
  harness::Scenario scenario;  // drawn
  std::uint64_t seed = 0;

  bool operator==(const Attempt&) const = default;
};

/// All families of faults, clients and knobs of the profile at once, at the stated rates.
Attempt draw_random(const harness::Scenario& profile, std::uint64_t seed);

/// A few families, each much more often, and what the profile's own `swarm` leaves on (Groce et al., "Swarm Testing", ISSTA
/// 2012).
Attempt draw_swarm(const harness::Scenario& profile, std::uint64_t seed);

/// `parent` with other faults around the time `near`; some wait for one of `probes`. The seed stays, and so does the run up to
/// the first change. Requires: `parent` comes from `profile`.
Attempt mutate(const harness::Scenario& profile, const Attempt& parent, Duration near, std::span<const std::string> probes,
               RandomStream& random);

}  // namespace faultline::harness
