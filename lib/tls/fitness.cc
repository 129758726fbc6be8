#include "tls/fitness.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "tls/names.h"

namespace faultline::tls {
namespace {

void add_defects_as(Role as, const Material& material, std::optional<WallTime> at,
                    Defects& defects) {
  const bool is_server = as == Role::server;
  const std::string use = is_server ? "server" : "client";
  const int purpose = is_server ? X509_PURPOSE_SSL_SERVER : X509_PURPOSE_SSL_CLIENT;
  // This check needs no trust store, so it also protects a node that does not trust itself.
  if (X509_check_purpose(material.chain.front().get(), purpose, 0) != 1) {
    defects["purpose as " + use] = fmt::format(
        "the certificate is not for use by a {0}: it needs the extended key usage {0}Auth", use);
  }
  if (!material.settings.is_between_nodes) return;

  const std::string why = why_distrusted(material, material.chain, as, at);
  if (why.empty()) return;
  defects["trust as " + use] =
      fmt::format("the trust store does not accept this node's certificate as a {}: {}", use, why);
}

}  // namespace

std::string why_distrusted(const Material& truster, const Certificates& chain, Role as,
                           std::optional<WallTime> at) {
  const Owned<STACK_OF(X509)> others(sk_X509_new_null(),
                                     [](STACK_OF(X509) * stack) { sk_X509_free(stack); });
  for (const Owned<X509>& certificate : chain) sk_X509_push(others.get(), certificate.get());

  const Owned<X509_STORE_CTX> check(X509_STORE_CTX_new_ex(truster.library->get(), nullptr),
                                    X509_STORE_CTX_free);
  if (X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(truster.context.get()),
                          chain.front().get(), others.get()) != 1)
    return take_error_reason();

  // A handshake verifies with these parameters (ssl_verify_cert_chain in OpenSSL).
  X509_STORE_CTX_set_default(check.get(), as == Role::server ? "ssl_server" : "ssl_client");
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(check.get()),
                                   SSL_CTX_get_security_level(truster.context.get()));
  if (at) {
    X509_STORE_CTX_set_time(check.get(), 0, to_unix_seconds(*at));
  } else {
    X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_NO_CHECK_TIME);
  }

  const bool is_trusted = X509_verify_cert(check.get()) == 1;
  ERR_clear_error();
  if (is_trusted) return {};
  const int code = X509_STORE_CTX_get_error(check.get());
  if (code == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY)
    return "its authority is not in the trust store, or its chain lacks an intermediate";
  return X509_verify_cert_error_string(code);
}

bool covers_host(X509& certificate, const std::string& host) {
  if (is_address(host)) return X509_check_ip_asc(&certificate, host.c_str(), 0) == 1;
  return X509_check_host(&certificate, host.data(), host.size(), 0, nullptr) == 1;
}

Defects defects_of(const Material& material, Role role, Uses uses,
                   const std::vector<std::string>& hosts, std::optional<WallTime> at) {
  Defects defects;
  if (material.chain.empty()) return defects;
  const Settings& settings = material.settings;
  X509& own = *material.chain.front();

  if (role == Role::server) add_defects_as(Role::server, material, at, defects);
  for (const std::string& host : hosts) {
    if (!covers_host(own, host))
      defects["host " + host] = "the certificate lacks this node's name " + host;
  }

  const bool is_asked_for =
      settings.is_between_nodes && role == Role::server && settings.client_auth != ClientAuth::none;
  const bool connects = settings.is_between_nodes || role == Role::client;
  if (uses == Uses::possible ? connects : is_asked_for)
    add_defects_as(Role::client, material, at, defects);
  if (is_asked_for && !material.rules.name_of(subject_of(own)))
    defects["principal"] = "none of ssl.principal.mapping.rules matches " + subject_of(own);
  return defects;
}

}  // namespace faultline::tls
