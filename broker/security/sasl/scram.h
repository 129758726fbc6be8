// The messages of SCRAM (RFC 5802, section 5), without channel binding, as in Kafka:
//
//   client   n,,n=USER,r=CLIENT-NONCE
//   broker   r=CLIENT-NONCE SERVER-NONCE,s=SALT,i=ITERATIONS
//   client   c=biws,r=CLIENT-NONCE SERVER-NONCE,p=PROOF
//   broker   v=SIGNATURE
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "broker/security/sasl/mechanism.h"
#include "broker/security/sasl/scram_credential.h"

namespace faultline::sasl {

/// The ServerExchange for SCRAM. An unknown user gets a salt like any other user and fails only at
/// the proof, so that clients cannot discover user names.
class ScramServer {
 public:
  using FindCredential = std::function<std::optional<ScramCredential>(std::string_view user)>;

  /// `nonce` must be new and unpredictable. The salts of unknown users are derived from `secret`,
  /// which is the same on all brokers and never changes.
  ScramServer(Mechanism mechanism, FindCredential find, std::string nonce, std::string secret);

  Result<Step> operator()(std::string_view token) {
    return challenge_.empty() ? first_step(token) : final_step(token);
  }

 private:
  Result<Step> first_step(std::string_view token);
  Result<Step> final_step(std::string_view token) const;

  // These members never change.
  Mechanism mechanism_;
  FindCredential find_;
  std::string nonce_;
  std::string secret_;
  // These members never change after the first step.
  std::string header_;      // "n,,"
  std::string first_bare_;  // The rest of the client's first message.
  std::string user_;
  std::string client_nonce_;
  std::string challenge_;
};

class ScramClient {
 public:
  /// Returns the salted password. The caller may cache it, because it is expensive to compute.
  using SaltPassword = std::function<std::string(std::string_view salt, std::int32_t iterations)>;

  /// `nonce` is new and unpredictable.
  ScramClient(Mechanism mechanism, std::string_view user, std::string nonce);

  std::string first_message() const { return "n,," + first_bare_; }
  /// Errors: malformed, also if the broker asks for too few iterations or too many.
  Result<std::string> final_message(std::string_view challenge, const SaltPassword& salted);
  /// Verifies the broker's final message.
  /// Errors: invalid_argument if the peer has not proved that it has the user's credential.
  Result<> check_signature(std::string_view response) const;

 private:
  Mechanism mechanism_;
  std::string nonce_;
  std::string first_bare_;
  std::string signature_;  // The signature that the broker must send.
};

}  // namespace faultline::sasl
