#include "tls/key_store.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>

#include <algorithm>

#include "tls/jks.h"

namespace faultline::tls {
namespace {

constexpr std::string_view pem_begin = "-----BEGIN ";
constexpr std::string_view pem_dashes = "-----";

Error unusable(const Source& source, std::string_view why) {
  ERR_clear_error();
  return {
      Errc::invalid_argument,
      fmt::format("{}: {}", source.path.empty() ? "the PEM text of a setting" : source.path, why)};
}

/// Restores the line breaks that OpenSSL needs. PEM in a properties file has no line breaks, or has
/// "\n" instead.
std::string with_line_breaks(std::string_view text) {
  constexpr std::size_t line_bytes = 64;
  std::string lines;
  for (bool is_label = false; !text.empty(); is_label = !is_label) {
    const std::string_view part = text.substr(0, text.find(pem_dashes));
    text.remove_prefix(std::min(text.size(), part.size() + pem_dashes.size()));
    if (is_label) {
      lines += fmt::format("{0}{1}{0}\n", pem_dashes, part);
      continue;
    }

    std::string digits;
    for (std::size_t i = 0; i < part.size(); ++i) {
      if (part[i] == '\\') {
        ++i;
      } else if (part[i] > ' ') {
        digits += part[i];
      }
    }

    for (std::size_t i = 0; i < digits.size(); i += line_bytes)
      lines += digits.substr(i, line_bytes) + "\n";
  }
  return lines;
}

/// Converts PKCS12 to PEM. OpenSSL 3.0 parses PKCS12 with its global library context, so only PEM
/// can be loaded into our own Library.
Result<std::string> pkcs12_as_pem(const Source& source) {
  const Owned<PKCS12> store(d2i_PKCS12_bio(reader_of(source.text).get(), nullptr), PKCS12_free);
  if (!store) return unusable(source, "expected PEM, PKCS12 or JKS");

  EVP_PKEY* key = nullptr;
  X509* own = nullptr;
  STACK_OF(X509)* others = nullptr;
  const auto parse = [&] {
    ERR_clear_error();
    return PKCS12_parse(store.get(), source.password.reveal().c_str(), &key, &own, &others) == 1;
  };
  bool is_parsed = parse();
  if (!is_parsed && ERR_GET_REASON(ERR_peek_last_error()) != PKCS12_R_MAC_VERIFY_FAILURE) {
    // Until 2021, Java and OpenSSL encrypted certificates with RC2, which is now in a module.
    OSSL_PROVIDER* const legacy = OSSL_PROVIDER_try_load(nullptr, "legacy", 1);
    is_parsed = parse();
    if (legacy != nullptr) OSSL_PROVIDER_unload(legacy);
  }
  if (!is_parsed) {
    if (ERR_GET_REASON(ERR_peek_last_error()) == PKCS12_R_MAC_VERIFY_FAILURE)
      return unusable(source, "the password is wrong");
    return unusable(source,
                    fmt::format("cannot be decrypted ({}). If it uses the old cipher RC2, convert "
                                "it: openssl pkcs12 -legacy -noenc -in {} -out store.pem",
                                take_error_reason(), source.path));
  }

  const Owned<BIO> pem(BIO_new(BIO_s_mem()), BIO_free_all);
  if (key != nullptr)
    PEM_write_bio_PrivateKey(pem.get(), key, nullptr, nullptr, 0, nullptr, nullptr);
  if (own != nullptr) PEM_write_bio_X509(pem.get(), own);
  for (int i = 0; i < sk_X509_num(others); ++i)
    PEM_write_bio_X509(pem.get(), sk_X509_value(others, i));

  EVP_PKEY_free(key);
  X509_free(own);
  sk_X509_pop_free(others, X509_free);
  return text_in(*pem);
}

/// As in Java, a trust store also trusts the first certificate of each key.
Result<std::string> jks_as_pem(const Source& source, StorePart part) {
  const Owned<BIO> pem(BIO_new(BIO_s_mem()), BIO_free_all);
  const auto write = [&](const char* label, const std::string& der) {
    PEM_write_bio(pem.get(), label, "", reinterpret_cast<const unsigned char*>(der.data()),
                  static_cast<long>(der.size()));
  };
  const std::vector<JksEntry> entries = TRY(read_jks(source.text, source.password.reveal()));
  if (part == StorePart::trusted) {
    for (const JksEntry& entry : entries) write("CERTIFICATE", entry.certificates.front());
    return text_in(*pem);
  }

  const auto own = std::ranges::find_if(
      entries, [](const JksEntry& entry) { return !entry.encrypted_key.empty(); });
  if (own == entries.end()) return std::string();
  for (const std::string& certificate : own->certificates) write("CERTIFICATE", certificate);
  const Secret& password = source.key_password.empty() ? source.password : source.key_password;
  if (part == StorePart::key)
    write("PRIVATE KEY", TRY(decrypt_jks_key(own->encrypted_key, password.reveal())));
  return text_in(*pem);
}

Result<std::string> as_pem(const Source& source, StorePart part) {
  if (source.text.starts_with(jks_magic)) {
    Result<std::string> pem = jks_as_pem(source, part);
    if (!pem) return unusable(source, pem.error().detail);
    return pem;
  }
  if (source.text.starts_with("\xce\xce\xce\xce")) {
    return unusable(
        source,
        fmt::format("Java's format JCEKS cannot be read. Convert it: keytool "
                    "-importkeystore -srckeystore {0} -destkeystore {0}.p12 -deststoretype PKCS12",
                    source.path));
  }
  if (source.text.find(pem_begin) == std::string::npos) return pkcs12_as_pem(source);
  return source.path.empty() ? with_line_breaks(source.text) : source.text;
}

/// Without this callback, OpenSSL would prompt for the password on the terminal.
int give_password(char* buffer, int capacity, int, void* password) {
  return static_cast<int>(
      static_cast<const std::string*>(password)->copy(buffer, static_cast<std::size_t>(capacity)));
}

}  // namespace

Result<Source> with_content(Secrets& secrets, Source source) {
  if (source.path.empty()) return source;
  Result<std::string> content = secrets.read_file(source.path);
  if (!content) return unusable(source, "cannot be read: " + to_string(content.error()));
  source.text = *std::move(content);
  return source;
}

Result<Owned<EVP_PKEY>> read_key(const Library& library, const Source& source) {
  const std::string pem = TRY(as_pem(source, StorePart::key));
  if (pem.find("PRIVATE KEY-----") == std::string::npos)
    return unusable(source, "there is no private key in it");
  std::string password = source.password.reveal();
  Owned<EVP_PKEY> key(PEM_read_bio_PrivateKey_ex(reader_of(pem).get(), nullptr, give_password,
                                                 &password, library.get(), nullptr),
                      EVP_PKEY_free);
  if (key) return key;
  return unusable(source, pem.find("ENCRYPTED") != std::string::npos ? "the key's password is wrong"
                                                                     : "the key is damaged");
}

Result<Certificates> read_certificates(const Library& library, const Source& source,
                                       StorePart part) {
  const std::string pem = TRY(as_pem(source, part));
  const Owned<BIO> reader = reader_of(pem);
  std::string no_password;
  Certificates certificates;

  ERR_clear_error();
  for (;;) {
    X509* next = X509_new_ex(library.get(), nullptr);
    const bool is_read =
        PEM_read_bio_X509_AUX(reader.get(), &next, give_password, &no_password) != nullptr;
    Owned<X509> certificate(next, X509_free);
    if (!is_read) break;
    certificates.push_back(std::move(certificate));
  }

  // A file that is still being written may end in the middle of a certificate.
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
    return unusable(source, fmt::format("certificate {} is damaged", certificates.size() + 1));
  if (certificates.empty()) return unusable(source, "there is no certificate in it");
  ERR_clear_error();
  return certificates;
}

}  // namespace faultline::tls
