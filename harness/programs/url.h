// Url holds the parts of "scheme://user:password@host:port/path?query" (RFC 3986), as used in the
// settings of applications.
#pragma once

#include <optional>
#include <string>

#include "base/endpoint.h"

namespace faultline::harness {

struct Url {
  std::string scheme;  // Excludes JDBC's "jdbc:" and SQLAlchemy's "+driver".
  // The escapes of the user and the password are decoded.
  std::string user;
  std::string password;
  /// The port defaults to the standard port for http or https, and to 0 otherwise. 127.0.0.1
  /// becomes "localhost".
  Endpoint address;
  std::string target;  // The path with its query. It begins with a slash.
};

/// Returns: nothing if the text is not a URL with a host.
std::optional<Url> parse_url(const std::string& text);

/// Replaces each %XX by its byte.
std::string percent_decoded(std::string_view text);
/// Escapes all but the unreserved characters of RFC 3986, section 2.3.
std::string percent_encoded(std::string_view text);

}  // namespace faultline::harness
