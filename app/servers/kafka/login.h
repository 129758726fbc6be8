// Serves the SASL login at the start of a program's connection to a broker (KIP-43, KIP-152). It
// reuses the mechanisms of Faultline's broker.
#pragma once

#include "runtime/network.h"

namespace faultline::harness {

/// Forwards ApiVersions, and handles the SASL requests itself. Returns after the login, or after
/// forwarding a first request of another kind. `login` is USER:PASSWORD, for PLAIN and SCRAM.
/// Suspends.
/// Errors: invalid_argument, if the login is refused; malformed; those of Stream.
Result<> serve_login(Stream& to_program, Stream& to_broker, const std::string& login);

}  // namespace faultline::harness
