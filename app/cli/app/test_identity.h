// Says whether two calls of `faultline app` make the same test. `--merge` asks that of its shards,
// and the folder of a report asks it of the next test that wants it.
//
// The paths of the checkout and of the home folder do not count, because each job of a CI has its
// own. Nor do the variables that the application inherits from the shell, and the limits of the
// search.
#pragma once

#include <map>
#include <string>

#include "app/cli/app/app.h"
#include "app/plan/fault_plan.h"

namespace faultline::cli {

/// Maps each of `identity_parts` (app/search/merge.h) to a hash, or for the version to a text.
using TestIdentity = std::map<std::string, std::string>;

/// Returns all parts but the plan.
TestIdentity identity_of(const AppOptions& options, const harness::Scenario& fault_free,
                         const std::vector<harness::FaultCategory>& categories);
void add_plan(TestIdentity& identity, const harness::FaultPlan& plan);

/// Returns the key for harness::ReportFolder. A test stays the same while its code is fixed and its
/// search is tuned, so only commands, inputs, outputs, guarantees, servers and variables count.
std::string report_key_of(const AppOptions& options, const harness::Scenario& fault_free);

}  // namespace faultline::cli
