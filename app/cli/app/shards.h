// `app --shard I/N` makes one part of a search, and `app --merge` gives the verdict of all parts.
#pragma once

#include "app/cli/app/app.h"
#include "app/plan/fault_plan.h"

namespace faultline::cli {

/// Errors: invalid_argument.
Result<harness::Shard> shard_of(const AppOptions& options);

ExitCode merge_shards(const AppOptions& options);

}  // namespace faultline::cli
