// Settings: defines what a TLS endpoint presents, trusts and requires. The settings are parsed from
// Kafka's ssl.* keys.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/secret.h"

namespace faultline::tls {

/// A source of keys or certificates: either a PEM, PKCS12 or JKS file, or PEM text in the setting
/// itself. The format is detected from the content.
struct Source {
  std::string path = {};
  std::string text = {};     // The text is used if there is no path.
  Secret password = {};      // The password for a store or an encrypted PEM key.
  Secret key_password = {};  // The key in a JKS file may have a password of its own.

  bool is_given() const { return !path.empty() || !text.empty(); }
  bool operator==(const Source&) const = default;
};

enum class ClientAuth : std::uint8_t { none, requested, required };

struct Settings {
  Source key = {};
  /// The key's certificate and the chain up to its authority. They may be in the same file as the
  /// key.
  Source chain = {};
  /// Without a trust store, a client trusts the machine's certificate authorities.
  Source trust = {};
  std::string protocols = "TLSv1.2,TLSv1.3";
  /// Lists IANA names. If empty, the suites with forward secrecy and AEAD are used.
  std::string cipher_suites = {};

  // --- server settings ---
  ClientAuth client_auth = ClientAuth::none;
  std::string principal_rules = "DEFAULT";  // tls/principal_rules.h
  /// If true, a server also serves peers that do not begin a handshake. Used while a cluster
  /// migrates to TLS.
  bool allows_plaintext = false;

  // --- client settings ---
  bool verifies_host = true;

  // --- reload settings ---
  bool allows_subject_change = false;
  bool allows_host_change = false;
  /// True if the peers are nodes with the same trust store. If that store trusted the old
  /// certificate, it must then also trust the new one.
  bool is_between_nodes = false;
  /// The names at which peers reach this server. A new certificate must keep each of them.
  std::vector<std::string> own_hosts = {};

  bool operator==(const Settings&) const = default;
};

/// Names the key store and the trust store for an operator.
std::string files_of(const Settings& settings);

using Properties = std::map<std::string, std::string, std::less<>>;

/// Reads the ssl.* keys of Kafka's brokers and Java clients (KIP-651), and those of librdkafka.
/// Other keys are ignored.
/// Errors: invalid_argument, with the key.
Result<Settings> settings_of(const Properties& properties);

}  // namespace faultline::tls
