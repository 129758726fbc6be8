// Chooses the versions of TLS and the cipher suites of a context. This header is for the sources of
// tls/ alone.
#pragma once

#include "tls/material.h"

namespace faultline::tls {

/// Enables the listed versions and suites. As in Java, a version is off if none of its suites is
/// listed. Errors: invalid_argument.
Result<> set_protocols(ssl_ctx_st* context, const Settings& settings);

/// Turns TLS 1.3 off if a server cannot complete a handshake with it, because OpenSSL would still
/// choose that version. Requires: the context has its key. Errors: invalid_argument (no version is
/// left).
Result<> keep_working_versions(const Material& server);

}  // namespace faultline::tls
