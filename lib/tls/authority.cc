#include "tls/authority.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <array>

#include "base/endian.h"
#include "tls/key_store.h"
#include "tls/names.h"

namespace faultline::tls {
namespace {

bool add_extensions(X509& certificate, X509& issuer, const CertificateRequest& request) {
  const bool is_authority = &certificate == &issuer;
  std::vector<std::pair<int, std::string>> extensions{
      {NID_basic_constraints, is_authority ? "critical,CA:TRUE" : "critical,CA:FALSE"},
      {NID_key_usage, is_authority ? "critical,keyCertSign,cRLSign" : "critical,digitalSignature"},
      {NID_subject_key_identifier, "hash"}};
  if (!is_authority) {
    extensions.emplace_back(NID_authority_key_identifier, "keyid");
    extensions.emplace_back(NID_ext_key_usage, request.usage);
  }
  std::string names;
  for (const std::string& host : request.hosts)
    names += (names.empty() ? "" : ",") + ((is_address(host) ? "IP:" : "DNS:") + host);
  if (!names.empty()) extensions.emplace_back(NID_subject_alt_name, names);

  X509V3_CTX context{};
  X509V3_set_ctx(&context, &issuer, &certificate, nullptr, nullptr, 0);
  for (const auto& [id, value] : extensions) {
    const Owned<X509_EXTENSION> extension(X509V3_EXT_conf_nid(nullptr, &context, id, value.c_str()),
                                          X509_EXTENSION_free);
    if (!extension || X509_add_ext(&certificate, extension.get(), -1) != 1) return false;
  }
  return true;
}

/// Without an `issuer` and its key, the certificate is self-signed.
Result<Identity> make_identity(Secrets& secrets, const Library& library,
                               const CertificateRequest& request, X509* issuer,
                               EVP_PKEY* issuer_key) {
  const Owned<EVP_PKEY> key(EVP_PKEY_Q_keygen(library.get(), nullptr, "EC", "P-256"),
                            EVP_PKEY_free);
  const Owned<X509> owned(X509_new_ex(library.get(), nullptr), X509_free);
  X509* const certificate = owned.get();
  if (issuer == nullptr) issuer = certificate;

  std::array<std::uint8_t, sizeof(std::uint64_t)> serial{};
  secrets.fill(serial);

  const Owned<BIO> key_pem(BIO_new(BIO_s_mem()), BIO_free_all);
  const Owned<BIO> certificate_pem(BIO_new(BIO_s_mem()), BIO_free_all);
  const bool is_made =
      key && owned && X509_set_version(certificate, X509_VERSION_3) == 1 &&
      ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate),
                              load_be<std::uint64_t>(serial.data()) | 1) == 1 &&
      ASN1_TIME_set(X509_getm_notBefore(certificate), to_unix_seconds(request.valid_from)) !=
          nullptr &&
      ASN1_TIME_set(X509_getm_notAfter(certificate), to_unix_seconds(request.valid_until)) !=
          nullptr &&
      X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), NID_commonName, MBSTRING_UTF8,
                                 as_bytes(request.common_name).data(),
                                 static_cast<int>(request.common_name.size()), -1, 0) == 1 &&
      X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
      X509_set_pubkey(certificate, key.get()) == 1 &&
      add_extensions(*certificate, *issuer, request) &&
      X509_sign(certificate, issuer_key != nullptr ? issuer_key : key.get(), EVP_sha256()) > 0 &&
      PEM_write_bio_PrivateKey(key_pem.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) ==
          1 &&
      PEM_write_bio_X509(certificate_pem.get(), certificate) == 1;
  if (!is_made)
    return Error(Errc::invalid_argument,
                 "no certificate for '" + request.common_name + "': " + take_error_reason());

  return Identity{text_in(*key_pem), text_in(*certificate_pem)};
}

}  // namespace

Result<Identity> make_authority(Secrets& secrets, const CertificateRequest& request) {
  const std::shared_ptr<Library> library = TRY(Library::open(secrets));
  return make_identity(secrets, *library, request, nullptr, nullptr);
}

Result<Identity> issue_certificate(Secrets& secrets, const Identity& authority,
                                   const CertificateRequest& request) {
  const std::shared_ptr<Library> library = TRY(Library::open(secrets));
  const Owned<EVP_PKEY> key = TRY(read_key(*library, {.text = authority.key}));
  const Certificates issuer = TRY(read_certificates(*library, {.text = authority.certificate}));
  return make_identity(secrets, *library, request, issuer.front().get(), key.get());
}

}  // namespace faultline::tls
