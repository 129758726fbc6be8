// Serializes JSON that holds names which clients have chosen. reports::json_text() replaces every
// malformed byte by the same character, so that a document can pass through it many times, but that
// makes different names the same.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace faultline::cli {

/// Like reports::json_text(), with well_formed() applied to each string.
std::string json_with_names(const nlohmann::ordered_json& json, int indent = -1);

}  // namespace faultline::cli
