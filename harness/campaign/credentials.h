// Decides which values of variables are secrets. Pure, except for credentials_in_environment().
//
// A long value can be masked wherever it occurs. A short one, such as "4" or "debug", also occurs
// in Faultline's own sentences. So it is a secret only if its name or its form says so.
#pragma once

#include <string_view>
#include <vector>

#include "base/secret.h"

namespace faultline::harness {

/// Returns the passwords and tokens in the URLs, options and JAAS entries of a text.
std::vector<Secret> passwords_in(std::string_view text);
/// Also returns those after options such as `--password`, `sshpass -p` and `curl -u`.
std::vector<Secret> passwords_in_command(std::string_view command);

/// Returns the secrets of a variable whose value no report may store, such as one of `--env`.
std::vector<Secret> secrets_in_variable(std::string_view name, const Secret& value);

/// Returns the secrets of any other variable: its value if it has a name such as API_TOKEN, and
/// the passwords in that value.
std::vector<Secret> credentials_in_variable(std::string_view name, const Secret& value);
/// Returns those of all variables of this process, without placeholders such as "test".
std::vector<Secret> credentials_in_environment();

}  // namespace faultline::harness
