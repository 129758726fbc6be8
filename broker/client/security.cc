#include "broker/client/security.h"

#include <initializer_list>

#include "base/text.h"
#include "broker/security/sasl/jaas.h"

namespace faultline::client {
namespace {

/// Returns the value of the first property in `names` that is set, or an empty string if none is
/// set.
std::string first_of(const Properties& properties, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (const auto found = properties.find(name); found != properties.end()) return found->second;
  }
  return {};
}

Result<> read_login(Properties properties, ClientSecurity& security) {
  const std::string name = in_capitals(first_of(properties, {"sasl.mechanism", "sasl.mechanisms"}));
  const std::optional<sasl::Mechanism> mechanism = sasl::mechanism_named(name);
  if (!mechanism) {
    // A value with more than one word may have run into the line of the password.
    const bool is_word = name.find_first_of(" \t=:,;") == std::string::npos;
    return Error(
        Errc::invalid_argument,
        "sasl.mechanism: expected PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER, got " +
            (is_word ? "'" + name + "'" : "several words: give each key a line"));
  }
  security.mechanism = *mechanism;

  if (const Secret jaas(first_of(properties, {"sasl.jaas.config"})); !jaas.empty()) {
    for (const auto& [option, value] : TRY(sasl::parse_jaas(jaas)))
      properties.try_emplace(option, value.reveal());
  }
  if (*mechanism != sasl::Mechanism::oauthbearer) {
    security.user = first_of(properties, {"sasl.username", "username"});
    security.password = Secret(first_of(properties, {"sasl.password", "password"}));
    if (!security.user.empty() && !security.password.empty()) return {};
    return Error(Errc::invalid_argument,
                 name +
                     " needs a username and a password in sasl.jaas.config, or sasl.username and "
                     "sasl.password");
  }

  security.user = first_of(properties, {"sasl.oauthbearer.client.credentials.client.id",
                                        "sasl.oauthbearer.client.id", "clientId"});
  security.password =
      Secret(first_of(properties, {"sasl.oauthbearer.client.credentials.client.secret",
                                   "sasl.oauthbearer.client.secret", "clientSecret"}));
  security.token_scope = first_of(properties, {"sasl.oauthbearer.scope", "scope"});
  security.token_url = first_of(properties, {"sasl.oauthbearer.token.endpoint.url"});
  if (security.token_url.empty())
    return Error(Errc::invalid_argument, "OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url");
  return {};
}

}  // namespace

Result<ClientSecurity> security_of(const Properties& properties) {
  ClientSecurity security;
  const std::string name = in_capitals(first_of(properties, {"security.protocol"}));
  const std::optional<protocol::SecurityProtocol> named =
      protocol::security_protocol_named(name.empty() ? "PLAINTEXT" : name);
  if (!named) {
    return Error(Errc::invalid_argument,
                 "security.protocol: expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, got '" +
                     name + "'");
  }
  security.protocol = *named;
  if (uses_sasl(security.protocol)) TRY(read_login(properties, security));
  if (uses_tls(security.protocol)) security.tls_settings = TRY(tls::settings_of(properties));
  return security;
}

Result<const tls::Context*> ClientSecurity::tls_context(const Env& env) const {
  if (uses_tls(protocol) && opened_tls == nullptr)
    opened_tls = TRY(tls::Context::open(env, tls::Role::client, tls_settings));
  return opened_tls.get();
}

}  // namespace faultline::client
