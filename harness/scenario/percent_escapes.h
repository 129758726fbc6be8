// The escapes in the URLs of scenarios and of variables.
#pragma once

#include <string>
#include <string_view>

namespace faultline::harness {

/// Replaces each %XX by its byte.
std::string percent_decoded(std::string_view text);
/// Escapes all but the unreserved characters of RFC 3986, section 2.3.
std::string percent_encoded(std::string_view text);

}  // namespace faultline::harness
