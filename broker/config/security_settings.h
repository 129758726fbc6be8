// The TLS and SASL settings, under Kafka's names. Each listener has its own settings.
// `listener.name.NAME.KEY` overrides KEY for the listener NAME (KIP-103), and
// `listener.name.NAME.MECHANISM.KEY` overrides KEY for one SASL mechanism of that listener. Names
// are in lower case.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/config/config_table.h"

namespace faultline {

struct SecuritySettings {
  std::string ssl_keystore_type = "JKS";
  std::string ssl_keystore_location;
  Secret ssl_keystore_password;
  Secret ssl_key_password;
  Secret ssl_keystore_key;
  std::string ssl_keystore_certificate_chain;
  std::string ssl_truststore_type = "JKS";
  std::string ssl_truststore_location;
  Secret ssl_truststore_password;
  std::string ssl_truststore_certificates;
  std::string ssl_enabled_protocols = "TLSv1.2,TLSv1.3";
  std::string ssl_cipher_suites;
  std::string ssl_client_auth = "none";
  std::string ssl_principal_mapping_rules = "DEFAULT";
  std::string ssl_endpoint_identification_algorithm = "https";
  bool ssl_allow_dn_changes = false;
  bool ssl_allow_san_changes = false;
  bool ssl_allow_plaintext = false;

  std::string sasl_enabled_mechanisms;
  Secret sasl_jaas_config;
  std::int32_t sasl_server_max_receive_size = 524'288;
  std::int64_t connections_max_reauth_ms = 0;
  std::int32_t connection_failed_authentication_delay_ms = 100;
  std::string sasl_oauthbearer_jwks_endpoint_url;
  std::int64_t sasl_oauthbearer_jwks_endpoint_refresh_ms = 3'600'000;
  std::string sasl_oauthbearer_expected_issuer;
  std::string sasl_oauthbearer_expected_audience;
  bool sasl_oauthbearer_allow_unverified_issuer = false;
  bool sasl_oauthbearer_allow_unverified_audience = false;
  std::string sasl_oauthbearer_sub_claim_name = "sub";
  std::int32_t sasl_oauthbearer_clock_skew_seconds = 30;
};

const ConfigTable<SecuritySettings>& security_settings_table();

/// The configured values, by the full key as it was written, with or without a listener prefix.
/// All are kept as secrets, because a provider may have supplied any of them.
class SecurityEntries {
 public:
  using Values = std::map<std::string, Secret, std::less<>>;

  SecurityEntries() = default;
  SecurityEntries(std::initializer_list<ConfigEntry> entries);

  void set(std::string key, Secret value) { values_[std::move(key)] = std::move(value); }
  const Values& values() const { return values_; }
  bool empty() const { return values_.empty(); }
  /// Returns the values as text, for tls::settings_of().
  std::map<std::string, std::string, std::less<>> reveal() const;

 private:
  Values values_;
};

/// Returns `key` without the prefix "listener.name.NAME." and any mechanism name that follows the
/// prefix.
std::string_view without_listener_prefix(std::string_view key);

/// Returns the NAME of the prefix "listener.name.NAME.", or an empty text if `key` has none.
std::string_view listener_of_key(std::string_view key);

/// Returns the table row of `key`, which may have a listener prefix, or nullptr if it is not a TLS
/// or SASL setting. It is none if it has the prefix of a mechanism, and mechanisms do not read it.
const ConfigKey<SecuritySettings>* find_security_key(std::string_view key);

/// Validates `value` and stores it under `key`. Requires: find_security_key(key). Errors:
/// invalid_argument.
Result<> set_security_entry(SecurityEntries& entries, std::string_view key, ValueText value);

/// Returns the settings of a listener, or of one of its SASL mechanisms. The names are
/// case-insensitive.
SecuritySettings security_settings_of(const SecurityEntries& entries, std::string_view listener,
                                      std::string_view mechanism = {});

/// Returns whether `key` configures a listener's key store or trust store. Such a key may be
/// changed at run time for an individual broker.
bool is_store_of_listener(std::string_view key);

}  // namespace faultline
