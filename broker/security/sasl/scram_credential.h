// The computations of SCRAM (RFC 5802, section 3; RFC 7677). A broker stores two keys that are
// derived from the salted password. The keys let the broker check a client's proof and prove its
// own identity, but they are not enough to log in. As in Kafka, passwords are not normalised.
//
// Every function requires a SCRAM mechanism.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "broker/security/sasl/mechanism.h"

namespace faultline::sasl {

/// These limits are the same as in Kafka (KIP-554).
inline constexpr std::int32_t iterations_min = 4096;
inline constexpr std::int32_t iterations_max = 16'384;
/// The number of random bytes in a salt or a nonce.
inline constexpr std::size_t nonce_bytes = 26;

struct ScramCredential {
  std::string salt;
  std::int32_t iterations = iterations_min;
  std::string stored_key;
  std::string server_key;

  bool operator==(const ScramCredential&) const = default;
};

/// Returns one digit or lowercase letter for each byte of `random`. Kafka's tools make salts and
/// nonces that look the same.
std::string printable_nonce(Bytes random);

/// Runs PBKDF2, which takes a few milliseconds.
std::string salt_password(Mechanism mechanism, std::string_view password, std::string_view salt,
                          std::int32_t iterations);
ScramCredential credential_of(Mechanism mechanism, std::string_view salted_password,
                              std::string_view salt, std::int32_t iterations);

std::size_t digest_bytes(Mechanism mechanism);
std::string hash(Mechanism mechanism, std::string_view bytes);
std::string hmac(Mechanism mechanism, std::string_view key, std::string_view bytes);

}  // namespace faultline::sasl
