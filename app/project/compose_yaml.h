// Reads other YAML with the reader of Compose files, which has limits for aliases. Pure.
#pragma once

#include "app/records/json.h"

namespace faultline::harness {

/// Returns the first document, or null if there is none or the text is no YAML.
JsonValue yaml_as_json(std::string_view text);

}  // namespace faultline::harness
