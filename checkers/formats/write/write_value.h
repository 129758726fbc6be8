// Formats values as EDN or JSON.
#pragma once

#include <string>
#include <string_view>

#include "checkers/formats/value.h"

namespace faultline::formats {

/// Appends `text` as a quoted JSON string, which is also valid EDN. Bytes that are not UTF-8 are
/// replaced by U+FFFD.
void append_json_text(std::string_view text, std::string& out);

void append_edn(const Value& value, std::string& out);

/// Kinds that JSON lacks become the nearest JSON kind. Keywords, symbols and non-JSON numbers
/// become strings. Sets and lists become arrays.
void append_json(const Value& value, std::string& out);

}  // namespace faultline::formats
