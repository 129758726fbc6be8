#include "broker/security/sasl/scram_credential.h"

#include <nettle/hmac.h>
#include <nettle/nettle-meta.h>
#include <nettle/pbkdf2.h>

#include "base/check.h"

namespace faultline::sasl {
namespace {

union HashState {
  sha256_ctx of_256;
  sha512_ctx of_512;
};

const nettle_hash& algorithm_of(Mechanism mechanism) {
  ENSURE(is_scram(mechanism));
  return mechanism == Mechanism::scram_sha_256 ? nettle_sha256 : nettle_sha512;
}

std::uint8_t* writable(std::string& bytes) { return reinterpret_cast<std::uint8_t*>(bytes.data()); }

}  // namespace

std::string printable_nonce(Bytes random) {
  constexpr std::string_view letters = "0123456789abcdefghijklmnopqrstuvwxyz";
  std::string nonce;
  for (const std::uint8_t byte : random) nonce += letters[byte % letters.size()];
  return nonce;
}

std::size_t digest_bytes(Mechanism mechanism) { return algorithm_of(mechanism).digest_size; }

std::string hash(Mechanism mechanism, std::string_view bytes) {
  const nettle_hash& algorithm = algorithm_of(mechanism);
  HashState state{};
  std::string digest(algorithm.digest_size, '\0');
  algorithm.init(&state);
  if (!bytes.empty()) algorithm.update(&state, bytes.size(), as_bytes(bytes).data());
  algorithm.digest(&state, digest.size(), writable(digest));
  return digest;
}

std::string hmac(Mechanism mechanism, std::string_view key, std::string_view bytes) {
  const nettle_hash& algorithm = algorithm_of(mechanism);
  HashState outer{};
  HashState inner{};
  HashState state{};
  std::string digest(algorithm.digest_size, '\0');
  hmac_set_key(&outer, &inner, &state, &algorithm, key.size(), as_bytes(key).data());
  hmac_update(&state, &algorithm, bytes.size(), as_bytes(bytes).data());
  hmac_digest(&outer, &inner, &state, &algorithm, digest.size(), writable(digest));
  return digest;
}

std::string salt_password(Mechanism mechanism, std::string_view password, std::string_view salt,
                          std::int32_t iterations) {
  const auto derive =
      mechanism == Mechanism::scram_sha_256 ? pbkdf2_hmac_sha256 : pbkdf2_hmac_sha512;
  std::string salted(digest_bytes(mechanism), '\0');
  derive(password.size(), as_bytes(password).data(), static_cast<unsigned>(iterations), salt.size(),
         as_bytes(salt).data(), salted.size(), writable(salted));
  return salted;
}

ScramCredential credential_of(Mechanism mechanism, std::string_view salted_password,
                              std::string_view salt, std::int32_t iterations) {
  return {.salt = std::string(salt),
          .iterations = iterations,
          .stored_key = hash(mechanism, hmac(mechanism, salted_password, "Client Key")),
          .server_key = hmac(mechanism, salted_password, "Server Key")};
}

}  // namespace faultline::sasl
