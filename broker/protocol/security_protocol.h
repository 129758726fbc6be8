// The four ways in which a listener protects its connections: with or without TLS, with or without
// a SASL login.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace faultline::protocol {

/// Numbers of the protocol (org.apache.kafka.common.security.auth.SecurityProtocol).
enum class SecurityProtocol : std::int16_t {
  plaintext = 0,
  ssl = 1,
  sasl_plaintext = 2,
  sasl_ssl = 3
};

inline constexpr std::array<std::string_view, 4> security_protocol_names{
    "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};

constexpr bool uses_tls(SecurityProtocol protocol) {
  return protocol == SecurityProtocol::ssl || protocol == SecurityProtocol::sasl_ssl;
}
constexpr bool uses_sasl(SecurityProtocol protocol) {
  return protocol == SecurityProtocol::sasl_plaintext || protocol == SecurityProtocol::sasl_ssl;
}

/// `name` is in capitals.
constexpr std::optional<SecurityProtocol> security_protocol_named(std::string_view name) {
  for (std::size_t i = 0; i < security_protocol_names.size(); ++i) {
    if (security_protocol_names[i] == name) return static_cast<SecurityProtocol>(i);
  }
  return std::nullopt;
}

}  // namespace faultline::protocol
