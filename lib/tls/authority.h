// Makes a certificate authority and the certificates that it signs: for local clusters, tests and
// the simulator. Keys are P-256, whose handshakes cost a third of those with RSA.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "runtime/env.h"

namespace faultline::tls {

/// A private key and its certificate, both as PEM. `key + certificate` is a key store.
struct Identity {
  std::string key;
  std::string certificate;
};

struct CertificateRequest {
  std::string common_name;
  std::vector<std::string> hosts = {};  // The host names and addresses for a server certificate.
  WallTime valid_from;
  WallTime valid_until;
  std::string usage = "serverAuth,clientAuth";  // The extended key usage. An authority has none.
};

/// Errors: invalid_argument.
Result<Identity> make_authority(Secrets& secrets, const CertificateRequest& request);

/// Creates a key and a certificate signed by `authority`. Errors: invalid_argument.
Result<Identity> issue_certificate(Secrets& secrets, const Identity& authority,
                                   const CertificateRequest& request);

}  // namespace faultline::tls
