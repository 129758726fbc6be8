// Url holds the parts of "scheme://user:password@host:port/path?query" (RFC 3986), as used in the
// settings of applications.
#pragma once

#include <optional>
#include <string>

#include "base/endpoint.h"
#include "base/secret.h"
#include "harness/scenario/percent_escapes.h"

namespace faultline::harness {

struct Url {
  std::string scheme;  // Excludes JDBC's "jdbc:" and SQLAlchemy's "+driver".
  // The escapes of the user and the password are decoded.
  std::string user;
  Secret password;
  /// The port defaults to the standard port for http or https, and to 0 otherwise. 127.0.0.1
  /// becomes "localhost".
  Endpoint address;
  std::string target;  // The path with its query. It begins with a slash.
};

/// Returns: nothing if the text is not a URL with a host.
std::optional<Url> parse_url(const std::string& text);

}  // namespace faultline::harness
