// Variables as the Compose specification has them: "Interpolation", and the format of `env_file`.
// Pure.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/result.h"

namespace faultline::harness {

using Variables = std::map<std::string, std::string>;

/// Replaces $NAME and ${NAME}, also with :-, -, :?, ?, :+ and +. "$$" is a dollar sign. A variable
/// that is not set and has no default is empty, and its name is added to `unset`.
///
/// Errors: invalid_argument for bad syntax and for a required variable; too_large beyond 1 MiB.
Result<std::string> interpolate(std::string_view text, const Variables& variables,
                                std::set<std::string>* unset = nullptr);

/// Returns whether interpolate() would look up a variable.
bool has_variable(std::string_view text);

/// Reads lines of the form NAME=VALUE. A value may refer to `known`, and else to earlier lines.
/// Errors: invalid_argument, which begins with "FILE:LINE" and never quotes a value.
Result<Variables> parse_env_file(const std::string& file, std::string_view text,
                                 const Variables& known);

}  // namespace faultline::harness
