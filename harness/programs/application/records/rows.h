// Output that is read repeatedly and in full: the rows of a query, the lines of a command, the
// calls of a peer.
#pragma once

#include <span>
#include "harness/programs/application/surroundings/surroundings.h"

namespace faultline::harness {

/// Turns printed lines into records. Columns between tabs or bars become a JSON object, unless `id`
/// is a pattern. With last-value the first column is the key. Pure.
std::vector<WrittenRecord> rows_in(std::span<const std::string> lines, bool has_header,
                                   const Program& program);

/// A database numbers rows differently after a rollback. If `baseline` has a serial number and then
/// a unique column in each row of `output`, gives each of `rows` the number that the baseline has
/// for its second column. Pure.
void adopt_serial_numbers(std::span<WrittenRecord> rows, std::span<const WrittenRecord> baseline,
                          std::string_view output);

/// Joins rows with the same key, because rows have no order and so none is the last for its key.
/// Returns: a key that had several rows. Pure.
std::optional<std::string> join_rows_of_one_key(std::vector<WrittenRecord>& rows);

/// Reads the rows of one item of `writes`. A command uses the files of `instance`. Suspends.
/// Errors: invalid_argument, with the message of the server or the command; those of
/// Machine::exec().
Result<std::vector<WrittenRecord>> read_rows(Env& env, const Run& run, Surroundings& surroundings,
                                             const ProgramNode& instance,
                                             const std::string& output);

/// A query does not say when a row was written, so the time is estimated from the program's calls,
/// or else from its input. A row that was absent at `previous_read` was written after that time.
/// Pure.
void estimate_times(std::span<WrittenRecord> rows, const Observation& seen, Time previous_read);

}  // namespace faultline::harness
