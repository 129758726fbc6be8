#include "tls/suites.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "base/text.h"
#include "tls/names.h"

namespace faultline::tls {
namespace {

// AES-128 is first because it costs the least processor time.
constexpr std::string_view default_suites =
    "TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384,TLS_CHACHA20_POLY1305_SHA256,"
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,"
    "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,"
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256";

Error unusable_suites(std::string why) {
  ERR_clear_error();
  return {Errc::invalid_argument, std::move(why)};
}

/// Returns whether a client that offers all suites of `context` completes a handshake with it, in
/// memory. That depends on the key's type, its curve and its usage, and on OpenSSL's security
/// level, so only a handshake tells.
bool completes_handshake(SSL_CTX* context, long version) {
  // A flight that exceeds the buffer of the pair takes several turns.
  constexpr int turns_max = 16;
  const Owned<SSL> client(SSL_new(context), SSL_free);
  const Owned<SSL> server(SSL_new(context), SSL_free);
  BIO* client_end = nullptr;
  BIO* server_end = nullptr;
  if (!client || !server || BIO_new_bio_pair(&client_end, 0, &server_end, 0) != 1) return false;
  SSL_set_bio(client.get(), client_end, client_end);
  SSL_set_bio(server.get(), server_end, server_end);
  SSL_set_connect_state(client.get());
  SSL_set_accept_state(server.get());
  SSL_set_min_proto_version(client.get(), version);
  SSL_set_max_proto_version(client.get(), version);
  // The client trusts nothing here. Without a time, its check would read the machine's clock.
  X509_VERIFY_PARAM_set_flags(SSL_get0_param(client.get()), X509_V_FLAG_NO_CHECK_TIME);

  bool is_complete = false;
  for (int turn = 0; turn < turns_max && !is_complete; ++turn) {
    const bool client_is_done = SSL_do_handshake(client.get()) == 1;
    is_complete = SSL_do_handshake(server.get()) == 1 && client_is_done;
  }
  ERR_clear_error();
  return is_complete;
}

}  // namespace

Result<> set_protocols(SSL_CTX* context, const Settings& settings) {
  std::string suites_12;
  std::string suites_13;
  for (const std::string_view suite :
       list_items(settings.cipher_suites.empty() ? default_suites : settings.cipher_suites)) {
    const std::string name = OPENSSL_cipher_name(std::string(suite).c_str());
    if (name == "(NONE)" || suite.contains("_anon_"))
      return unusable_suites(fmt::format(
          "cipher suite '{}' is not supported; expected a name such as TLS_AES_128_GCM_SHA256",
          suite));
    // A signalling suite (RFC 5746, RFC 7507) encrypts nothing, and OpenSSL handles it by itself.
    if (suite.ends_with("_SCSV")) continue;
    // OpenSSL uses the standard name for a TLS 1.3 suite, but its own name for an older suite.
    std::string& suites = name == suite ? suites_13 : suites_12;
    suites += (suites.empty() ? "" : ":") + name;
  }

  bool has_12 = false;
  bool has_13 = false;
  for (const std::string_view protocol : list_items(settings.protocols)) {
    has_12 |= protocol == "TLSv1.2" && !suites_12.empty();
    has_13 |= protocol == "TLSv1.3" && !suites_13.empty();
    // Old configurations list the versions before 1.2, which Java has turned off too.
    if (protocol != "TLSv1.2" && protocol != "TLSv1.3" && protocol != "TLSv1.1" &&
        protocol != "TLSv1")
      return unusable_suites(
          fmt::format("protocol '{}' is not supported; expected TLSv1.2 or TLSv1.3", protocol));
  }
  if (!has_12 && !has_13)
    return unusable_suites("neither TLSv1.2 nor TLSv1.3 is enabled with one of its cipher suites");

  SSL_CTX_set_min_proto_version(context, has_12 ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(context, has_13 ? TLS1_3_VERSION : TLS1_2_VERSION);
  const bool suites_accepted =
      SSL_CTX_set_ciphersuites(context, suites_13.c_str()) == 1 &&
      (!has_12 || SSL_CTX_set_cipher_list(context, suites_12.c_str()) == 1);
  if (suites_accepted) return {};
  return unusable_suites("the cipher suites cannot be used: " + take_error_reason());
}

Result<> keep_working_versions(const Material& server) {
  SSL_CTX* const context = server.context.get();
  if (completes_handshake(context, TLS1_3_VERSION)) return {};
  if (completes_handshake(context, TLS1_2_VERSION)) {
    SSL_CTX_set_max_proto_version(context, TLS1_2_VERSION);
    return {};
  }

  const char* const key_type = EVP_PKEY_get0_type_name(SSL_CTX_get0_privatekey(context));
  return unusable_suites(
      fmt::format("no client could connect: none of the enabled protocols and cipher suites works "
                  "with the {} key of {}; list a suite for that key, or use another key",
                  key_type, subject_of(*server.chain.front())));
}

}  // namespace faultline::tls
