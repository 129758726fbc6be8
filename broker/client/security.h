// ClientSecurity: how a client protects its connections and identifies itself, read from Kafka's
// client properties. The property names of both the Java client and librdkafka are understood, so
// that one file serves Kafka's tools, kcat and our commands.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"
#include "broker/protocol/security_protocol.h"
#include "broker/security/sasl/mechanism.h"
#include "tls/context.h"

namespace faultline::client {

using Properties = std::map<std::string, std::string, std::less<>>;

/// All connections of a client share one instance.
struct ClientSecurity {
  protocol::SecurityProtocol protocol = protocol::SecurityProtocol::plaintext;
  sasl::Mechanism mechanism = sasl::Mechanism::plain;
  std::string user;  // With OAUTHBEARER, this is the client id.
  Secret password;   // With OAUTHBEARER, this is the client secret.
  /// The URL of a file with the token, or of an authorization server (RFC 6749, section 4.4).
  std::string token_url;
  std::string token_scope;

  /// Caches the last salted SCRAM password, since salting takes milliseconds.
  struct SaltedPassword {
    std::string salt;
    std::int32_t iterations = 0;
    std::string bytes;
  };
  mutable SaltedPassword salted;

  tls::Settings tls_settings;
  mutable std::shared_ptr<tls::Context> opened_tls;  // Copies of this object share the context.
  /// Returns the TLS context, or nullptr if the protocol has no TLS. The first call reads the key
  /// and trust stores.
  /// Errors: as tls::Context::open.
  Result<const tls::Context*> tls_context(const Env& env) const;
};

/// Ignores properties that are not about security. Errors: invalid_argument, with the property's
/// name.
Result<ClientSecurity> security_of(const Properties& properties);

}  // namespace faultline::client
