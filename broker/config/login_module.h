// A login module of the user's own may check logins in its own way, and the broker cannot load it.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline {

/// Checks the class with which a statement of JAAS begins. Errors: invalid_argument, with `where`.
/// The error does not name the class, because a malformed statement may begin with a password.
inline Result<> check_login_module(std::string_view where, std::string_view entry) {
  const std::string_view module = entry.substr(0, entry.find_first_of(" \t\r\n"));
  const bool is_of_kafka = module.starts_with("org.apache.kafka.common.security.") ||
                           module == "com.sun.security.auth.module.Krb5LoginModule";
  if (is_of_kafka || !module.contains('.')) return {};
  return Error(Errc::invalid_argument,
               std::string(where) +
                   ": expected a login module of Kafka, such as "
                   "org.apache.kafka.common.security.plain.PlainLoginModule, because this broker "
                   "loads no Java classes");
}

}  // namespace faultline
