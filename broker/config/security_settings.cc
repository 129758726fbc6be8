#include "broker/config/security_settings.h"

#include <array>

#include "base/check.h"
#include "base/text.h"
#include "broker/config/login_module.h"

namespace faultline {
namespace {

using SecurityKey = ConfigKey<SecuritySettings>;

constexpr std::int64_t year_ms = 31'536'000'000;
constexpr std::string_view listener_prefix = "listener.name.";
constexpr std::array<std::string_view, 3> client_auth_words{"none", "requested", "required"};

constexpr std::array security_keys{
    SecurityKey{"ssl.keystore.type", &SecuritySettings::ssl_keystore_type,
                "The format of the key store. The content decides: PEM, PKCS12 or JKS."},
    SecurityKey{"ssl.keystore.location", &SecuritySettings::ssl_keystore_location,
                "The file with the private key and its chain of certificates."},
    SecurityKey{"ssl.keystore.password", &SecuritySettings::ssl_keystore_password,
                "The password of a PKCS12 or JKS key store."},
    SecurityKey{"ssl.key.password", &SecuritySettings::ssl_key_password,
                "The password of the private key."},
    SecurityKey{"ssl.keystore.key", &SecuritySettings::ssl_keystore_key,
                "The private key as PEM text, instead of a file."},
    SecurityKey{"ssl.keystore.certificate.chain", &SecuritySettings::ssl_keystore_certificate_chain,
                "The chain of certificates as PEM text, instead of a file."},
    SecurityKey{"ssl.truststore.type", &SecuritySettings::ssl_truststore_type,
                "The format of the trust store: PEM, PKCS12 or JKS."},
    SecurityKey{"ssl.truststore.location", &SecuritySettings::ssl_truststore_location,
                "The file with the certificates of the authorities that are trusted."},
    SecurityKey{"ssl.truststore.password", &SecuritySettings::ssl_truststore_password,
                "The password of a PKCS12 or JKS trust store."},
    SecurityKey{"ssl.truststore.certificates", &SecuritySettings::ssl_truststore_certificates,
                "The trusted certificates as PEM text, instead of a file."},
    SecurityKey{"ssl.enabled.protocols", &SecuritySettings::ssl_enabled_protocols,
                "The versions of TLS that are accepted."},
    SecurityKey{"ssl.cipher.suites", &SecuritySettings::ssl_cipher_suites,
                "The cipher suites that are accepted, by their IANA names. Empty: ECDHE with "
                "AES-GCM or ChaCha20."},
    SecurityKey{"ssl.client.auth", &SecuritySettings::ssl_client_auth,
                "Whether clients present a certificate. A SASL_SSL listener obeys this key only "
                "with its listener prefix.",
                0, 0, client_auth_words},
    SecurityKey{"ssl.principal.mapping.rules", &SecuritySettings::ssl_principal_mapping_rules,
                "How the subject of a certificate becomes a user's name: "
                "RULE:PATTERN/REPLACEMENT/[L|U],...,DEFAULT."},
    SecurityKey{"ssl.endpoint.identification.algorithm",
                &SecuritySettings::ssl_endpoint_identification_algorithm,
                "With https, a node checks that another node's certificate names its host. Empty: "
                "it does not."},
    SecurityKey{
        "ssl.allow.dn.changes", &SecuritySettings::ssl_allow_dn_changes,
        "Whether a new certificate may have another subject than the one that it replaces."},
    SecurityKey{"ssl.allow.san.changes", &SecuritySettings::ssl_allow_san_changes,
                "Whether a new certificate may lack host names of the one that it replaces."},
    SecurityKey{"ssl.allow.plaintext", &SecuritySettings::ssl_allow_plaintext,
                "While a running cluster moves to TLS: the listener also serves peers without TLS, "
                "and this node also connects to them. (Not in Kafka.)"},
    SecurityKey{
        "sasl.enabled.mechanisms", &SecuritySettings::sasl_enabled_mechanisms,
        "The ways to log in: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER. (Kafka: GSSAPI.)"},
    SecurityKey{"sasl.jaas.config", &SecuritySettings::sasl_jaas_config,
                "The users of PLAIN, as options user_NAME=\"PASSWORD\" of a login module."},
    SecurityKey{"sasl.server.max.receive.size", &SecuritySettings::sasl_server_max_receive_size,
                "The largest request before a login.", 1024, 4 << 20},
    SecurityKey{"connections.max.reauth.ms", &SecuritySettings::connections_max_reauth_ms,
                "How long a login lasts; then the client logs in again on the same connection. 0: "
                "no limit.",
                0, year_ms},
    SecurityKey{"connection.failed.authentication.delay.ms",
                &SecuritySettings::connection_failed_authentication_delay_ms,
                "How long the response to a failed login is delayed.", 0, 60'000},
    SecurityKey{"sasl.oauthbearer.jwks.endpoint.url",
                &SecuritySettings::sasl_oauthbearer_jwks_endpoint_url,
                "Where the issuer's public keys are: a file:, http: or https: URL of a JWKS."},
    SecurityKey{"sasl.oauthbearer.jwks.endpoint.refresh.ms",
                &SecuritySettings::sasl_oauthbearer_jwks_endpoint_refresh_ms,
                "How often those keys are read again.", 100, year_ms},
    SecurityKey{"sasl.oauthbearer.expected.issuer",
                &SecuritySettings::sasl_oauthbearer_expected_issuer,
                "The `iss` claim that a token must have."},
    SecurityKey{"sasl.oauthbearer.expected.audience",
                &SecuritySettings::sasl_oauthbearer_expected_audience,
                "A list of audiences, one of which must be in a token's `aud` claim."},
    SecurityKey{"sasl.oauthbearer.allow.unverified.issuer",
                &SecuritySettings::sasl_oauthbearer_allow_unverified_issuer,
                "Whether the expected issuer may be left out."},
    SecurityKey{"sasl.oauthbearer.allow.unverified.audience",
                &SecuritySettings::sasl_oauthbearer_allow_unverified_audience,
                "Whether the expected audience may be left out."},
    SecurityKey{"sasl.oauthbearer.sub.claim.name",
                &SecuritySettings::sasl_oauthbearer_sub_claim_name,
                "The claim that names the user."},
    SecurityKey{"sasl.oauthbearer.clock.skew.seconds",
                &SecuritySettings::sasl_oauthbearer_clock_skew_seconds,
                "By how much the issuer's clock and the broker's may differ.", 0, 86'400},
};
constexpr ConfigTable<SecuritySettings> security_table{security_keys};

bool is_read_by_mechanism(std::string_view name) {
  return name == "sasl.jaas.config" || name == "connections.max.reauth.ms" ||
         name.starts_with("sasl.oauthbearer.");
}

}  // namespace

SecurityEntries::SecurityEntries(std::initializer_list<ConfigEntry> entries) {
  for (const auto& [key, value] : entries) set(key, Secret(value));
}

std::map<std::string, std::string, std::less<>> SecurityEntries::reveal() const {
  std::map<std::string, std::string, std::less<>> texts;
  for (const auto& [key, value] : values_) texts[key] = value.reveal();
  return texts;
}

const ConfigTable<SecuritySettings>& security_settings_table() { return security_table; }

std::string_view without_listener_prefix(std::string_view key) {
  if (!key.starts_with(listener_prefix)) return key;
  const std::size_t dot = key.find('.', listener_prefix.size());
  if (dot == std::string_view::npos) return key;
  key.remove_prefix(dot + 1);
  for (const std::string_view mechanism :
       {"plain.", "scram-sha-256.", "scram-sha-512.", "oauthbearer.", "gssapi."}) {
    if (key.starts_with(mechanism)) return key.substr(mechanism.size());
  }
  return key;
}

std::string_view listener_of_key(std::string_view key) {
  if (without_listener_prefix(key) == key) return {};
  key.remove_prefix(listener_prefix.size());
  return key.substr(0, key.find('.'));
}

const SecurityKey* find_security_key(std::string_view key) {
  const std::string_view name = without_listener_prefix(key);
  const std::size_t listener_bytes = listener_prefix.size() + listener_of_key(key).size() + 1;
  const bool has_mechanism = key.size() > listener_bytes + name.size();
  return has_mechanism && !is_read_by_mechanism(name) ? nullptr : security_table.find(name);
}

Result<> set_security_entry(SecurityEntries& entries, std::string_view key, ValueText value) {
  const std::string_view name = without_listener_prefix(key);
  SecuritySettings checked;
  TRY(security_table.set(checked, name, value));
  if (name == "sasl.jaas.config") TRY(check_login_module(key, value.reveal()));
  entries.set(in_lower_case(key), Secret(std::string(value.reveal())));
  return {};
}

SecuritySettings security_settings_of(const SecurityEntries& entries, std::string_view listener,
                                      std::string_view mechanism) {
  const std::string own_prefix = std::string(listener_prefix) + in_lower_case(listener) + ".";
  SecuritySettings settings;
  // More specific prefixes come later, so that their values override the general settings.
  for (const std::string& prefix :
       {std::string(), own_prefix, own_prefix + in_lower_case(mechanism) + "."}) {
    for (const SecurityKey& key : security_keys) {
      const auto found = entries.values().find(prefix + std::string(key.name));
      if (found != entries.values().end())
        ENSURE(security_table.set(settings, key.name, found->second).has_value());
    }
  }
  return settings;
}

bool is_store_of_listener(std::string_view key) {
  const std::string_view name = without_listener_prefix(key);
  return name != key && find_security_key(key) != nullptr &&
         (name.starts_with("ssl.key") || name.starts_with("ssl.truststore."));
}

}  // namespace faultline
