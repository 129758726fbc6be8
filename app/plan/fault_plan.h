// Plans the runs of `faultline app` that follow from the baseline, the run without faults.
//
// Most bugs appear only if a fault hits the few milliseconds between two requests, which a random
// kill rarely does. So these runs inject a fault at a request that the baseline shows. The
// *required* runs come first. They inject each kind of fault at each request that transfers records
// or offsets, and a kill on the other paths to such a request. Then come the first other cells of
// the matrix (matrix.h). The *rare* runs follow, and then those with other cells, variants and
// moments. Each group alternates between the kinds of fault.
// explorer.h and search/sequels.h add the runs that follow from other runs.
#pragma once

#include "app/plan/matrix.h"
#include "app/plan/random_faults.h"

namespace faultline::harness {

/// One of the `count` parts of a search. `index` counts from 0.
struct Shard {
  std::uint64_t index = 0;
  std::uint64_t count = 1;
};

struct FaultPlan {
  std::vector<FaultSetting> settings;  // One for each application.
  std::vector<FaultCategory> categories;
  Scenario random;  // The scenario that --save writes, usable with any seed.
  std::vector<PlannedRun> runs{};
  std::size_t required = 0;  // The number of required runs at the start of `runs`.
  std::size_t rare = 0;      // The number of rare runs after those.
  Shard shard{};
  std::vector<MatrixRow> matrix{};  // Of all applications.
  std::uint64_t storms = 0;  // How many a search without a budget makes. With 0, no search does.
  bool has_only_storms = false;  // The other categories say what they inject.

  Scenario scenario(const PlannedRun& run) const;
  bool has_kind(FaultCategory category) const;
  const Scenario& fault_free() const { return settings.back().fault_free; }  // All have the same.
  /// Requires: the test has exactly one application.
  const FaultSetting& sole_setting() const;
  /// Requires: the test has an application of that name.
  const FaultSetting& setting_of(const std::string& application) const;
  /// Returns whether none of its kinds applies to the program.
  bool is_empty() const { return runs.empty() && storms == 0; }
  /// Removes the runs of the other shards.
  void keep_only(Shard own);
  void keep_only_storms();
};

/// `irregular` is the baseline of with_irregular_input(), or nullptr if there is none.
/// Requires: none of `categories` is a combination, and what the settings refer to outlives the
/// plan.
FaultPlan plan_faults(std::vector<FaultSetting> settings, const Baseline* irregular,
                      std::vector<FaultCategory> categories);

}  // namespace faultline::harness
