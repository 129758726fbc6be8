// Checks a certificate as the peers will check it in a handshake, before any peer has seen it. This
// header is for the sources of tls/ alone.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tls/context.h"
#include "tls/material.h"

namespace faultline::tls {

/// Returns why the trust store of `truster` refuses `chain` from an end with the role `as`, or an
/// empty string. Without `at`, periods of validity are ignored. Requires: `chain` is not empty.
std::string why_distrusted(const Material& truster, const Certificates& chain, Role as,
                           std::optional<WallTime> at);

/// Returns whether `certificate` is valid for a server that is reached at `host`.
bool covers_host(x509_st& certificate, const std::string& host);

/// Maps the name of each check that has failed to the reason.
using Defects = std::map<std::string, std::string>;

/// A node shows its certificate as a client only to a listener that asks for it.
enum class Uses : std::uint8_t {
  certain,  // The other nodes are assumed to ask only if this node's own listener does.
  possible  // Any other node may ask, now or after a change of its settings.
};

/// Checks the certificate of `material` for each use that an endpoint with this role makes of it.
/// `hosts` are the names that it must have. `at` is as for why_distrusted().
Defects defects_of(const Material& material, Role role, Uses uses,
                   const std::vector<std::string>& hosts, std::optional<WallTime> at);

}  // namespace faultline::tls
