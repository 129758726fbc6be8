// Converts a LogHistory to and from text, with one JSON object per line and one event per object.
// See docs/reference/history-format.md for the grammar and an example.
//
// Input files are untrusted. Every mistake in a file is reported as "file:line:column: what was
// expected". It never causes a crash, or a history that breaks the guarantees of
// checkers/history.h.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "checkers/formats/write/text_sink.h"
#include "checkers/history.h"

namespace faultline::formats {

/// Writes `history` as JSONL with a final newline, in chunks of about 64 KiB. Bytes that are not
/// valid UTF-8 are replaced. `header` has further members of the first line, each after a comma.
void write_history(const checkers::LogHistory& history, const TextSink& sink,
                   std::string_view header = {});
std::string write_history(const checkers::LogHistory& history);

/// Reads what write_history wrote, or what another program wrote in the same format.
///
/// Errors: malformed, with `file_name`, line and column in its detail.
Result<checkers::LogHistory> read_history(std::string_view text, std::string_view file_name);

}  // namespace faultline::formats
