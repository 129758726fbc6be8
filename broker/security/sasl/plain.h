// PLAIN (RFC 4616): the client sends its name and its password as they are, so the mechanism is
// safe only inside TLS.
#pragma once

#include <string>
#include <string_view>

#include "broker/security/sasl/jaas.h"
#include "broker/security/sasl/mechanism.h"

namespace faultline::sasl {

std::string plain_token(std::string_view user, std::string_view password);

/// Performs the broker's only step of a PLAIN login. `users` holds each user's password in the
/// option user_NAME. Errors: as ServerExchange.
Result<Step> check_plain(std::string_view token, const JaasOptions& users);

}  // namespace faultline::sasl
