#include "harness/systems/kafka/cluster/secure_cluster.h"

#include <algorithm>
#include <array>

#include "broker/security/sasl/scram_credential.h"

namespace faultline::harness {
namespace {

constexpr const char* key_store = "/etc/faultline/node.pem";
constexpr const char* trust_store = "/etc/faultline/authorities.pem";
constexpr const char* super_user_password = "admin-secret";

// The public keys for the tokens in scripts/tokens.script. The last three keys must not be used.
constexpr const char* issuer_keys_file = "/etc/faultline/issuer.json";
constexpr const char* issuer_keys =
    R"({"keys":[{"kid":"r","kty":"RSA","e":"AQAB","n":")"
    "6UgrC32719YxMuu4n3ZqKhq5p34D8_xadbl46ZDA987Iwue461KEgjjezpLAmfIV8ujn1hgAl7AfgUiD_ls1oOjB_S-"
    "XYDaXJo85lVrFiTKmFfKHEU"
    "Y71ujwnzjpwxJky8ohHmXx77ZZboAbNX0hDjJrrCH0Ngm_"
    "LW3nikuE3bAHP4BkBOufovZNZZh0uSkez29TL4AaWLT2ozSvHKr5h1VUaa9YfZBcK_TC"
    "DKInDAL3i9lXJTDfXtc4NVf8cZXR60e8csUVc67hzYnYnxi0JoRHXGfTVOq5XJQ0rMqtgTOPeHW2rYAee4mkIbPjjihBJd"
    "M_G2XY9RVfhzR3hyKHjQ"
    R"("},{"kid":"e","kty":"EC","crv":"P-256","alg":"ES256",)"
    R"("x":"g_FW5FNzLZXj8oir8bB9esHpznEgiZaTr5LRscsfDuU","y":"jaeMOoUeBPZcv5XHAuS2WbR4CUle3vSHnnRCfnkMCB0"},)"
    R"({"kid":"enc","use":"enc","kty":"EC","crv":"P-256",)"
    R"("x":"g_FW5FNzLZXj8oir8bB9esHpznEgiZaTr5LRscsfDuU","y":"jaeMOoUeBPZcv5XHAuS2WbR4CUle3vSHnnRCfnkMCB0"},)"
    R"({"kid":"short","kty":"RSA","e":"AQAB","n":"AQAB"},{"kid":"shared","kty":"oct","k":"AQAB"}]})";

// The login lifetime is so short that each client renews its login several times in a run.
constexpr std::array<std::pair<std::string_view, std::string_view>, 13> security_properties{{
    {"listener.security.protocol.map", "CONTROLLER:SSL"},
    {"listener.name.sasl_ssl.ssl.client.auth", "required"},
    {"listener.name.controller.ssl.client.auth", "required"},
    {"ssl.keystore.location", key_store},
    {"ssl.truststore.location", trust_store},
    {"sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN,OAUTHBEARER"},
    {"listener.name.sasl_ssl.plain.sasl.jaas.config",
     R"(PlainLoginModule required user_pat="a \"secret\"" user_sam=plain;)"},
    {"sasl.oauthbearer.jwks.endpoint.url", "file:/etc/faultline/issuer.json"},
    {"sasl.oauthbearer.expected.issuer", "i"},
    {"sasl.oauthbearer.expected.audience", "k"},
    {"connections.max.reauth.ms", "3000"},
    {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
    {"super.users", "User:admin"},
}};

/// No fault sets a clock outside this certificate's validity period.
tls::CertificateRequest lasting_certificate(const std::string& name,
                                            const std::vector<std::string>& hosts = {}) {
  return {name, hosts, WallTime(), WallTime(std::chrono::years(200))};
}

}  // namespace

const client::ClientSecurity::SaltedPassword& salted_super_password() {
  static const client::ClientSecurity::SaltedPassword salted{
      "salt", sasl::iterations_min,
      salt_password(super_user_mechanism, super_user_password, "salt", sasl::iterations_min)};
  return salted;
}

std::span<const std::pair<std::string_view, std::string_view>> security_settings() {
  return security_properties;
}

SecureCluster::SecureCluster(sim::World& world)
    : world_(world),
      secrets_(world.root_random().stream("certificates")),
      authority_(
          tls::make_authority(secrets_, lasting_certificate("the cluster's authority")).value()),
      super_user_(
          credentials(super_user_name, super_user_password, issue(authority_, super_user_name))) {
  super_user_.salted = salted_super_password();
}

tls::Identity SecureCluster::issue(const tls::Identity& authority, const std::string& name,
                                   const std::vector<std::string>& hosts) {
  return tls::issue_certificate(secrets_, authority, lasting_certificate(name, hosts)).value();
}

client::ClientSecurity SecureCluster::credentials(const std::string& user,
                                                  const std::string& password,
                                                  const tls::Identity& identity) const {
  return client::security_of({{"security.protocol", "SASL_SSL"},
                              {"sasl.mechanism", std::string(to_string(super_user_mechanism))},
                              {"sasl.username", user},
                              {"sasl.password", password},
                              {"ssl.keystore.key", identity.key},
                              {"ssl.keystore.certificate.chain", identity.certificate},
                              {"ssl.truststore.certificates", authority_.certificate}})
      .value();
}

void SecureCluster::renew_certificate(sim::NodeId node, const std::vector<std::string>& hosts) {
  const tls::Identity identity = issue(authority_, hosts.front(), hosts);
  world_.secret_files(node)[key_store] = identity.key + identity.certificate;
  world_.secret_files(node)[issuer_keys_file] = issuer_keys;
  std::erase_if(hosts_, [&](const auto& server) { return server.first == node; });
  hosts_.emplace_back(node, hosts);
  write_trust_stores();
}

void SecureCluster::renew_any_certificate(RandomStream& random) {
  const auto [node, hosts] = hosts_[random.below(hosts_.size())];
  renew_certificate(node, hosts);
}

SimulatedUser& SecureCluster::add_user() {
  const std::string name = "user-" + std::to_string(users_.size());
  SimulatedUser& user = users_.emplace_back();
  user.name = name;
  user.trusted = {"the certificate of " + name, {world_.now(), world_.now()}};

  // Servers take seconds to read a new trust store. So the cluster's authority signs the
  // certificates of most users, who can then connect at once.
  if (users_.size() % 3 != 0) {
    user.identity = issue(authority_, name);
    return user;
  }

  const tls::Identity authority =
      tls::make_authority(secrets_, lasting_certificate("the authority of " + name)).value();
  user.authority = authority.certificate;
  user.identity = issue(authority, name);
  write_trust_stores();
  return user;
}

void SecureCluster::distrust(SimulatedUser& user) {
  if (user.authority.empty() || user.trusted.revocation.invoked != no_deadline) return;
  user.trusted.revocation = {world_.now(), world_.now()};
  write_trust_stores();
}

void SecureCluster::write_trust_stores() {
  std::string trusted = authority_.certificate;
  for (const SimulatedUser& user : users_)
    trusted += user.trusted.revocation.invoked == no_deadline ? user.authority : "";
  for (const auto& [node, hosts] : hosts_) world_.secret_files(node)[trust_store] = trusted;
}

}  // namespace faultline::harness
