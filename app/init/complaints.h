// Changes a record as the program's own complaint about it asks. Pure.
//
// A member that is added gets the value "{{id}}-NAME". Many errors quote a value and not its
// member, and that value then says which member is meant. The next run shows whether the change has
// helped.
#pragma once

#include <optional>
#include <span>
#include <string>
#include "app/records/json.h"

namespace faultline::harness {

/// Returns a value for a member, of the type that the words name. Returns null if they name none.
JsonValue value_wanted_by(const std::string& words, const std::string& member);

/// `lines` has what the program has printed and responded, and the errors of its servers. Returns
/// nothing if they ask for no change, or if the template is no JSON object.
std::optional<std::string> corrected_template(const std::string& input_template,
                                              std::span<const std::string> lines);

}  // namespace faultline::harness
