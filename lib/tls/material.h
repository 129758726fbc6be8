// Material: what a Context has loaded from one version of its settings and files. This header is for the sources of tls/ alone.
#pragma once

#include <memory>

#include "tls/key_store.h"
#include "tls/library.h"
#include "tls/principal_rules.h"
#include "tls/settings.h"

namespace faultline::tls {

struct Material {
  std::shared_ptr<Library> library;  // first, so that it is destroyed last
  Settings settings;                 // each source with its content
  PrincipalRules rules;
  Certificates chain;  // the own certificate first; none for a client that has no key
  Owned<ssl_ctx_st> context;
  mutable Duration flight_cost{};  // of a server: the moving average of what a flight of a handshake has taken
};

}  // namespace faultline::tls
