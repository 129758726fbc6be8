// `app --shard I/N` makes one part of a search, and `app --merge` gives the verdict of all parts.
#pragma once

#include "cli/app/app.h"
#include "harness/programs/application/plan/fault_plan.h"

namespace faultline::cli {

/// Errors: invalid_argument.
Result<harness::Shard> shard_of(const AppOptions& options);
/// Returns a hash of the guarantee and the planned runs, which is the same on each machine.
std::string fingerprint_of(const harness::FaultPlan& plan);

ExitCode merge_shards(const AppOptions& options);

}  // namespace faultline::cli
