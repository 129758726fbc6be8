// The SASL mechanisms (RFC 4422), and the broker's side of a login as a pure state machine: tokens
// go in, tokens come out.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"

namespace faultline::sasl {

/// The SCRAM values match Kafka's protocol (org.apache.kafka.clients.admin.ScramMechanism).
enum class Mechanism : std::int8_t {
  plain = 0,
  scram_sha_256 = 1,
  scram_sha_512 = 2,
  oauthbearer = 3
};

inline constexpr std::array<std::string_view, 4> mechanism_names{"PLAIN", "SCRAM-SHA-256",
                                                                 "SCRAM-SHA-512", "OAUTHBEARER"};

constexpr std::string_view to_string(Mechanism mechanism) {
  return mechanism_names[static_cast<std::size_t>(mechanism)];
}
constexpr bool is_scram(Mechanism mechanism) {
  return mechanism == Mechanism::scram_sha_256 || mechanism == Mechanism::scram_sha_512;
}

constexpr std::optional<Mechanism> mechanism_named(std::string_view name) {
  for (std::size_t i = 0; i < mechanism_names.size(); ++i) {
    if (mechanism_names[i] == name) return static_cast<Mechanism>(i);
  }
  return std::nullopt;
}

/// Longer user names are refused, so logs, quotas and ACLs need not handle them.
inline constexpr std::size_t user_bytes_max = 1024;

/// Who has logged in.
struct Identity {
  std::string user;
  std::optional<Duration> valid_for = {};  // The token's remaining lifetime.
};

struct Step {
  std::string response;
  std::optional<Identity> identity = {};  // The last step sets the identity.
};

/// The broker's side of one login. The function takes the client's next token, and is not called
/// again after it returns an identity or an error.
/// Errors: malformed, invalid_argument. The error detail is only for the broker's log, because a
/// client must not learn whether a user exists.
using ServerExchange = std::function<Result<Step>(std::string_view token)>;

}  // namespace faultline::sasl
