// The runs of `faultline app`: first one fault at a time, each aimed at a request that the oracle has seen; then random faults.
//
// Kills at random times rarely meet the few milliseconds between two requests in which most mistakes show.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/systems/kafka/programs/observation.h"

namespace faultline::harness {

/// One row of the result, and one word of --faults.
struct AimedKind {
  std::string_view name;
  std::string_view what;
};
std::span<const AimedKind> aimed_kinds();

struct AimedRun {
  const AimedKind* kind;
  Scenario scenario;  // for oracle_seed
};

struct FaultPlan {
  std::vector<AimedRun> aimed;  // the most telling ones first
  std::size_t essential = 0;    // so many of them try each kind at each request that moves data
  Scenario random;              // for any seed
};

/// `calm`: a scenario with a program and without faults. Requires: `kinds` is not empty, and points into aimed_kinds().
FaultPlan plan_faults(const Scenario& calm, const Observation& oracle, std::span<const AimedKind* const> kinds);

}  // namespace faultline::harness
