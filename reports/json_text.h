// Serializes JSON to text. Names and paths come from users and untrusted files, and may not be
// valid UTF-8.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace faultline::reports {

/// Serializes `json` so that a terminal shows it as text, and replaces bytes that are not valid
/// UTF-8. `indent` is the number of spaces per level, or -1 for a single line.
std::string json_text(const nlohmann::ordered_json& json, int indent = -1);

}  // namespace faultline::reports
