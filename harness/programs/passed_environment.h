// The variables that a scenario lists only by name, as with systemd's PassEnvironment=. Their
// values may be passwords, so no scenario file or report has them.
//
// `faultline app` puts the values into the Program that names them. A replay takes them from the
// environment of this process, which all programs inherit. So they are removed there for the other
// programs of the test.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "harness/programs/program.h"

namespace faultline::harness {

/// USER:PASSWORD is passed in this variable, so that no report stores it.
inline constexpr const char* login_variable = "FAULTLINE_LOGIN";

/// Returns the variable that carries the value to a replay. That is `name` itself, except for PATH,
/// with which Faultline finds the servers.
std::string variable_for_replay(const std::string& name);
/// The same for one program, because the services of a system may have different values.
std::string variable_for_replay(const Program& program, const std::string& name);

std::optional<Secret> passed_value(const Program& program, const std::string& name);

/// Returns NAME=VALUE for each passed variable. Errors: not_found, with the fix, if one has no
/// value.
Result<std::vector<std::string>> passed_assignments(const Program& program);

/// Returns the variables of this process that hold the passed value of some program.
std::vector<std::string> inherited_passed_variables(std::span<const Program> programs);

/// Returns the name and the value of each passed variable of all programs.
std::vector<std::pair<std::string, Secret>> passed_variables(std::span<const Program> programs);

}  // namespace faultline::harness
