// What `run` leaves in the folder of --out beside the report of the seed that it shows: a report
// for each further cause, the index with its table, and the marks on the reports of earlier runs.
#pragma once

#include <string>

#include "cli/common/interruption.h"
#include "cli/testing/run.h"
#include "cli/testing/run_findings.h"
#include "cli/testing/run_input.h"
#include "cli/testing/run_seeds.h"
#include "reports/conclusion.h"
#include "reports/row.h"

namespace faultline::cli {

// Each function records in `conclusion` whether its files were written. Requires: --out is given.

/// Saves all that the index says about one scenario, under the name `title`.
void save_campaign(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                   const std::string& title, const Interruption& interruption,
                   RunFindings& findings, reports::Conclusion& conclusion);

/// Marks the reports of the scenario that this run has not written: all of them after several
/// seeds, and otherwise that of its seed. Adds a note to `findings` if there are any.
void mark_earlier_reports(const RunOptions& options, const RunInput& input, RunFindings& findings,
                          reports::Conclusion& conclusion);

/// Writes index.html and returns a row with its path or the error. Call this last, because the page
/// links the reports.
reports::Row write_campaign_report(const RunOptions& options, reports::Conclusion& conclusion);

}  // namespace faultline::cli
