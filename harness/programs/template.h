// The templates in a program's command, environment and files.
//
//   {{name}}  {{number}}  {{number+1}}   the node "nats-2" has the number 2
//   {{data}}  {{files}}                  its data directory, and the directory of its files
//   {{peers:nats://{name}:6222}}         the text for each node of a list, joined by commas. A text
//                                        that ends with "\n" is a line
//   {{user}}  {{user|url}}               a parameter, as it is or escaped for a URL
//
// A template pastes text. A parameter may come from a URL or a Compose file, so a script must read
// it from its variable instead: "$PARAM_USER".
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "harness/programs/program_spec.h"

namespace faultline::harness {

/// Requires: the name of each node ends with "-NUMBER". Errors: invalid_argument, with a list of
/// the known placeholders.
Result<std::string> fill_template(std::string_view text, const ProgramSpec& program,
                                  const std::string& node, const TemplateNames& names);

/// Returns PARAM_NAME=VALUE for each parameter.
std::vector<std::string> parameter_variables(const ProgramSpec& program,
                                             const TemplateNames& names);

}  // namespace faultline::harness
