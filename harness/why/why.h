// Why a run failed: which parts of its scenario it takes, when it was decided, and the chain of events that led there.
// docs/testing/why.md describes the method. All runs are made in processes of their own.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "harness/scenario/scenario.h"
#include "harness/shrink/shrink.h"
#include "reports/explanation.h"

namespace faultline::harness {

struct WhyOptions {
  std::string rule{};  // that is to be explained; empty: as shrink() chooses it
  unsigned jobs = 1;
  Duration budget = 2min;        // of wall time. The chain takes one run, which is made even with none
  std::uint32_t futures = 16;    // for each instant of the curve and each part, if the budget allows
  std::uint64_t max_tries = 64;  // as in ShrinkOptions; with 1 the seed stays
  /// Called several times a second; `doing`: "leaving out parts".
  std::function<void(std::string_view doing, std::uint64_t runs)> on_progress = [](std::string_view, std::uint64_t) {};
  /// Whether to end now, with what is known.
  std::function<bool()> stop = [] { return false; };
};

/// Explains this very run. Requires: problems_of(scenario) is empty. Errors: as shrink().
Result<reports::Explanation> explain(const harness::Scenario& scenario, std::uint64_t seed, const WhyOptions& options);

struct Diagnosis {
  Shrunk shrunk;
  reports::Explanation explanation;  // of shrunk.scenario under shrunk.seed
};

/// Shrinks for up to two thirds of the budget, and explains what is left in the rest. Errors: as shrink().
Result<Diagnosis> diagnose(const harness::Scenario& scenario, std::uint64_t seed, const WhyOptions& options);

}  // namespace faultline::harness
