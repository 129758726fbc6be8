// Url: the parts of "scheme://user:password@host:port/path?query" (RFC 3986), as settings of applications have them.
#pragma once

#include <optional>
#include <string>

#include "base/endpoint.h"

namespace faultline::harness {

struct Url {
  std::string scheme;  // It has neither JDBC's "jdbc:" nor SQLAlchemy's "+driver".
  std::string user;
  std::string password;
  Endpoint address;    // Without a port it has that of http or https, or else 0. 127.0.0.1 is "localhost".
  std::string target;  // This is the path with its query. It begins with a slash.
};

/// Returns: nothing if the text is no URL with a host.
std::optional<Url> parse_url(const std::string& text);

}  // namespace faultline::harness
