// This is the one place that keeps secrets out of what Faultline prints and writes.
//
// Runs, checks and explanations work on the real bytes. Text is masked as it leaves the process,
// through stdout, stderr, or the functions of files.h and output_files.h. So new output needs no
// care of its own. Like stdout itself, the mask belongs to the process, and its workers
// inherit it.
#pragma once

#include <functional>
#include <iosfwd>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"

namespace faultline::harness {

/// From now on, all output has `***` in place of these values (secret_mask.h). This replaces
/// `stdout` and `stderr` by streams without a buffer and without a fileno(), which mask the text of
/// each call by itself.
void mask_in_output(std::span<const Secret> secrets);

/// What occurs in this text is not masked. Pass what the output must have to be of use, such as the
/// scenario of a report.
void keep_public(std::string_view text);

std::string masked_for_output(std::string_view document);
/// Passes what `write` produces on to `file`. Errors: those of `write`.
Result<> write_masked(std::ostream& file, const std::function<Result<>(std::ostream&)>& write);

}  // namespace faultline::harness
