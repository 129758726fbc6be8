// Handles output that the harness rereads in full each time: the rows of a query, the lines printed
// by a command, and the calls received by an HTTP stub.
#pragma once

#include <span>
#include "harness/programs/application/dependencies/dependencies.h"

namespace faultline::harness {

/// Turns printed lines into records. Columns separated by tabs or `|` become a JSON object, unless
/// `id` is a pattern. Under the last-value guarantee, the first column is the key. Pure.
std::vector<WrittenRecord> rows_in(std::span<const std::string> lines, bool has_header,
                                   const Program& program);

/// Replaces the serial numbers in `rows` with those in `baseline`, because a database numbers rows
/// differently after a rollback. Rows are matched by their natural key: the fewest columns after
/// the first that are unique in the baseline rows of `output`. Does nothing unless the first column
/// is a unique number named `id` or `pk`. Pure.
void adopt_serial_numbers(std::span<WrittenRecord> rows, std::span<const WrittenRecord> baseline,
                          std::string_view output);

/// Merges rows that have the same key. Rows are unordered, so none of them can be chosen as the
/// key's last value.
/// Returns: a key that had several rows. Pure.
std::optional<std::string> join_rows_of_one_key(std::vector<WrittenRecord>& rows);

/// Reads the rows of one item of `writes`. A command uses the files of `instance`. Suspends.
/// Errors: invalid_argument, with the message of the server or the command; those of
/// Machine::exec().
Result<std::vector<WrittenRecord>> read_rows(Env& env, const Run& run, Dependencies& dependencies,
                                             const ProgramNode& instance,
                                             const std::string& output);

/// Estimates when each row was written, which a query does not reveal. The estimate uses the times
/// of the program's write calls, or else of its input. A row that was absent at `previous_read` was
/// written after that time. Pure.
void estimate_times(std::span<WrittenRecord> rows, const Observation& seen, Time previous_read);

}  // namespace faultline::harness
