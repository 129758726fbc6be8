// Treats arbitrary bytes as a JKS key store. Without a password its checksum is not verified, so
// changed keys reach the decryption.
#include "base/bytes.h"
#include "base/check.h"
#include "tls/jks.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const auto entries = tls::read_jks(as_text(Bytes(data, size)), "");
  if (!entries) return 0;
  for (const tls::JksEntry& entry : *entries) {
    ENSURE(!entry.certificates.empty());
    static_cast<void>(tls::decrypt_jks_key(entry.encrypted_key, "key-word"));
  }
  return 0;
}
