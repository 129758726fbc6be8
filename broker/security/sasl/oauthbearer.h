// OAUTHBEARER (RFC 7628, KIP-768): the client presents a JSON Web Token (RFC 7519) signed by an
// issuer.
//
// The broker does not refuse a bad token at once. It responds with a status, the client
// acknowledges that, and the login fails.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/security/sasl/key_set.h"
#include "broker/security/sasl/mechanism.h"

namespace faultline::sasl {

struct TokenRules {
  std::string issuer;  // If this is empty, any issuer is accepted.
  /// The token must name one of these audiences, unless the list is empty.
  std::vector<std::string> audiences;
  std::string user_claim = "sub";
  std::int64_t clock_skew_seconds = 30;
};

/// The signature is checked before any claim is read. Errors: malformed, invalid_argument;
/// not_found, as KeySet::verify.
Result<Identity> check_jwt(std::string_view jwt, const KeySet& keys, const TokenRules& rules,
                           WallTime now);

/// Returns the client's first message.
std::string bearer_token(std::string_view jwt);
/// Extracts the token from an authorization server's response (RFC 6749, section 5.1). Errors:
/// malformed.
Result<std::string> access_token_of(std::string_view response);

/// The ServerExchange for OAUTHBEARER.
class BearerServer {
 public:
  using CheckJwt = std::function<Result<Identity>(std::string_view jwt)>;

  explicit BearerServer(CheckJwt check) : check_(std::move(check)) {}
  Result<Step> operator()(std::string_view token);

 private:
  CheckJwt check_;
  std::optional<Error> failure_;  // The error of the first step, if that step failed.
};

}  // namespace faultline::sasl
