// Material: what a Context has loaded from one version of its settings and files. This header is
// for the sources of tls/ alone.
#pragma once

#include <memory>

#include "tls/key_store.h"
#include "tls/library.h"
#include "tls/principal_rules.h"
#include "tls/settings.h"

namespace faultline::tls {

struct Material {
  std::shared_ptr<Library> library;  // This member is first, so that it is destroyed last.
  Settings settings;                 // The settings, with the contents of each source loaded.
  PrincipalRules rules;
  /// This side's certificate comes first. The chain is empty for a client that has no key.
  Certificates chain;
  Owned<ssl_ctx_st> context;
  /// A server's moving average of the time that one handshake flight takes.
  mutable Duration flight_cost{};
};

}  // namespace faultline::tls
