// The report of a property that failed (docs/testing/reports.md). Its chain is the faults that shrinking left, and the complaint.
#pragma once

#include <string>

#include "base/result.h"
#include "harness/property/check.h"

namespace faultline::property {

/// Both run the counterexample once more, in a fork, and write into options.out. Requires: `failed` has one. Errors: io_error;
/// internal: the fork died.
Result<> write_cluster_page(const CheckResult& failed, const CheckOptions& options);
Result<> write_world_page(const CheckResult& failed, const WorldPredicate& predicate, const CheckOptions& options);

}  // namespace faultline::property
