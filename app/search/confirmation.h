// The runs that confirm the failures of a search after its workers are done. Each may show that the
// search has to begin again.
#pragma once

#include "app/search/search.h"

namespace faultline::harness {

/// The control runs cost as much as several faults, so they are made only for a changed value.
/// Returns: whether they excuse the failure. Otherwise the search gets the run that has them.
bool is_excused_by_controls(AppSearch& search, const AppSearchOptions& options);

/// Lets all later runs have the control runs among their baselines.
void use_control_runs(AppSearchOptions& options);

/// Returns the results with a doubt in place of a failure that the control runs might excuse.
std::vector<AppRunResult> doubting_changed_values(std::vector<AppRunResult> results);

/// A program must not be blamed for its copy, so each failure that is reported is repeated cold.
bool is_caused_by_copy(AppSearch& search, const AppSearchOptions& options);

/// Leaves only the failures to report in `failures`, and makes `worst` the first of them.
void choose_failures(AppSearch& search, const AppSearchOptions& options);

KeptFiles kept_of(const AppSearchOptions& options, std::uint64_t number);

}  // namespace faultline::harness
