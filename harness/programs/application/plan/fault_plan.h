// Plans the runs of `faultline app` and their order.
//
// Most bugs appear only if a fault hits the few milliseconds between two requests, which a random
// kill rarely does. So most runs inject one or two faults at requests seen in the baseline, the run
// without faults. The *required* runs come first. They inject each kind of fault at each request
// that transfers records or offsets. Runs with other fault variants, other moments and pairs of
// faults follow. Both groups alternate between the kinds of fault. All remaining runs use random
// faults.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "harness/programs/application/plan/fault_kinds.h"

namespace faultline::harness {

/// The seed of the baseline. With this seed, a run with faults is identical to the baseline until
/// the first fault is injected.
inline constexpr std::uint64_t baseline_seed = 1;

/// A long fault is costly, and shows nothing new if the program has caught up meanwhile. So it is
/// first tried for a short time.
struct Extension {
  /// If the fault has held some record up for this long (check/holds.h), the run is repeated.
  Duration after_hold;
  Duration length;  // How long the run's first fault lasts then.

  bool operator==(const Extension&) const = default;
};

struct PlannedRun {
  std::optional<FaultCategory>
      category;  // If unset, the run has no fault and reports a baseline's finding.
  std::vector<FaultSpec> faults{};
  Duration wait{};  // The longest time for which a fault may have to wait for its probe.
  bool has_irregular_input = false;  // The input has transactions and gaps.
  bool settles = false;  // Even if no output is missing, the program gets the settle time.
  std::optional<Extension> extension{};

  /// Returns the run with the long fault. Requires: there is an extension.
  PlannedRun prolonged() const;
  bool operator==(const PlannedRun&) const = default;
};

struct FaultPlan {
  Scenario fault_free;
  Scenario random;  // The scenario with random faults, usable with any seed.
  std::vector<PlannedRun> runs{};
  std::size_t required = 0;  // The number of required runs at the start of `runs`.

  /// These two functions accept any run number. All runs after the planned ones are random.
  PlannedRun run(std::uint64_t number) const;
  std::uint64_t seed(std::uint64_t number) const;
  Scenario scenario(const PlannedRun& planned) const;
};

/// Returns the scenario with transactions and gaps added to its input.
Scenario with_irregular_input(Scenario scenario);

/// `settings` has one entry for each application. `irregular` is the baseline of
/// with_irregular_input(), or nullptr if there is none.
/// Requires: none of `categories` is a combination.
FaultPlan plan_faults(std::span<const FaultSetting> settings, const Baseline* irregular,
                      std::span<const FaultCategory> categories);

}  // namespace faultline::harness
