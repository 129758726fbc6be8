// Serializes JSON to text. Names and paths come from users and untrusted files, and may not be
// valid UTF-8.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace faultline::reports {

/// Replaces bytes that are not UTF-8. `indent`: spaces for each level; -1: all on one line.
std::string json_text(const nlohmann::ordered_json& json, int indent = -1);

}  // namespace faultline::reports
