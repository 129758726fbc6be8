#include "tls/jks.h"

#include <openssl/pkcs12.h>
#include <openssl/sha.h>

#include "tls/library.h"

namespace faultline::tls {
namespace {

constexpr std::size_t sha1_bytes = SHA_DIGEST_LENGTH;

Error damaged_jks() { return {Errc::invalid_argument, "the JKS file is damaged"}; }

Result<std::string> take_jks_bytes(std::string_view& rest, std::size_t count) {
  if (count > rest.size()) return damaged_jks();
  std::string taken(rest.substr(0, count));
  rest.remove_prefix(count);
  return taken;
}

Result<std::size_t> take_jks_number(std::string_view& rest, std::size_t bytes) {
  const std::string digits = TRY(take_jks_bytes(rest, bytes));
  std::size_t number = 0;
  for (const char digit : digits) number = number << 8 | static_cast<unsigned char>(digit);
  return number;
}

Result<std::string> take_jks_field(std::string_view& rest, std::size_t length_bytes) {
  const std::size_t length = TRY(take_jks_number(rest, length_bytes));
  return take_jks_bytes(rest, length);
}

Result<JksEntry> take_jks_entry(std::string_view& rest) {
  const std::size_t tag = TRY(take_jks_number(rest, 4));
  if (tag != 1 && tag != 2) return damaged_jks();
  TRY(take_jks_field(rest, 2));
  TRY(take_jks_bytes(rest, 8));

  JksEntry entry;
  std::size_t count = 1;
  if (tag == 1) {
    entry.encrypted_key = TRY(take_jks_field(rest, 4));
    count = TRY(take_jks_number(rest, 4));
  }
  if (count == 0) return damaged_jks();
  for (; count > 0; --count) {
    TRY(take_jks_field(rest, 2));
    entry.certificates.push_back(TRY(take_jks_field(rest, 4)));
  }
  return entry;
}

/// Returns the SHA-1 of the password in UTF-16, followed by `bytes`.
std::string jks_digest(std::string_view password, std::string_view bytes) {
  int length = 0;  // It includes two zero bytes at the end.
  unsigned char* const wide = OPENSSL_utf82uni(std::string(password).c_str(), -1, nullptr, &length);
  std::string input = wide == nullptr ? std::string() : std::string(wide, wide + length - 2);
  OPENSSL_free(wide);
  input += bytes;

  std::string digest(sha1_bytes, '\0');
  SHA1(reinterpret_cast<const unsigned char*>(input.data()), input.size(),
       reinterpret_cast<unsigned char*>(digest.data()));
  return digest;
}

}  // namespace

Result<std::vector<JksEntry>> read_jks(std::string_view bytes, std::string_view password) {
  std::string_view rest = bytes;
  if (TRY(take_jks_bytes(rest, 4)) != jks_magic) return damaged_jks();
  if (TRY(take_jks_number(rest, 4)) != 2) return damaged_jks();
  const std::size_t count = TRY(take_jks_number(rest, 4));
  std::vector<JksEntry> entries;
  while (entries.size() < count) entries.push_back(TRY(take_jks_entry(rest)));

  // The format prescribes these two words.
  const std::string covered =
      "Mighty Aphrodite" + std::string(bytes.substr(0, bytes.size() - rest.size()));
  const std::string checksum = TRY(take_jks_bytes(rest, sha1_bytes));
  if (!password.empty() && checksum != jks_digest(password, covered))
    return Error(Errc::invalid_argument, "the password is wrong");
  return entries;
}

// The key is wrapped in an EncryptedPrivateKeyInfo, as a salt, the ciphertext and a checksum. Each
// block of the key stream is the digest of the block before it, beginning with the salt.
Result<std::string> decrypt_jks_key(std::string_view encrypted_key, std::string_view password) {
  const auto* der = reinterpret_cast<const unsigned char*>(encrypted_key.data());
  const Owned<X509_SIG> wrapped(
      d2i_X509_SIG(nullptr, &der, static_cast<long>(encrypted_key.size())), X509_SIG_free);
  if (!wrapped) return damaged_jks();
  const ASN1_OCTET_STRING* octets = nullptr;
  X509_SIG_get0(wrapped.get(), nullptr, &octets);
  const std::string_view data(reinterpret_cast<const char*>(ASN1_STRING_get0_data(octets)),
                              static_cast<std::size_t>(ASN1_STRING_length(octets)));
  if (data.size() < 2 * sha1_bytes) return damaged_jks();

  std::string block(data.substr(0, sha1_bytes));
  std::string key(data.substr(sha1_bytes, data.size() - 2 * sha1_bytes));
  for (std::size_t i = 0; i < key.size(); ++i) {
    if (i % sha1_bytes == 0) block = jks_digest(password, block);
    key[i] = static_cast<char>(key[i] ^ block[i % sha1_bytes]);
  }
  if (!data.ends_with(jks_digest(password, key)))
    return Error(Errc::invalid_argument, "the key's password is wrong");
  return key;
}

}  // namespace faultline::tls
