// The outputs that the harness reads in full each time: the rows of a query, the lines that a
// command prints, and the calls that a mock server has received.
#pragma once

#include "app/dependencies/dependencies.h"
#include "app/io/output.h"

namespace faultline::harness {

/// A command uses the files of `instance`. Requires: the other
/// arguments outlive the result.
std::unique_ptr<OutputQuery> query_for(const IoChannel& channel, const Scenario& scenario,
                                       Dependencies& dependencies, const ProgramNode& instance);

/// Returns the members of the output's rows that belong to `columns`. A column counts if the query
/// names its table. Pure.
std::set<std::string> members_among(const std::set<SequenceColumn>& columns,
                                    const IoChannel& channel);

/// Estimates when each row was written, which a query does not reveal. The estimate uses the times
/// of the program's write calls, or else of its input. A row that was absent at `previous_read` was
/// written after that time. Pure.
void estimate_times(std::span<WrittenRecord> rows, const AppTrace& seen, Time previous_read,
                    Time now);

}  // namespace faultline::harness
