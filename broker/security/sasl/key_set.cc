#include "broker/security/sasl/key_set.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <array>

#include "base/bytes.h"
#include "broker/security/sasl/json.h"
#include "broker/security/sasl/text.h"

namespace faultline::sasl {
namespace {

template <class T>
using Owned = std::unique_ptr<T, void (*)(T*)>;
using PublicKey = std::shared_ptr<EVP_PKEY>;

constexpr int rsa_bits_min = 2048;
constexpr int rsa_bits_max = 8192;

struct Algorithm {
  std::string_view name;
  const char* digest;
  int curve_bits = 0;  // The value is 0 for RSA.
};
constexpr std::array<Algorithm, 9> algorithms{{{"RS256", "SHA256"},
                                               {"RS384", "SHA384"},
                                               {"RS512", "SHA512"},
                                               {"PS256", "SHA256"},
                                               {"PS384", "SHA384"},
                                               {"PS512", "SHA512"},
                                               {"ES256", "SHA256", 256},
                                               {"ES384", "SHA384", 384},
                                               {"ES512", "SHA512", 521}}};

std::string bytes_member(const nlohmann::json& key, const std::string& name) {
  return from_base64url(text_member(key, name)).value_or("");
}

BIGNUM* new_number(std::string_view bytes) {
  return BN_bin2bn(as_bytes(bytes).data(), static_cast<int>(bytes.size()), nullptr);
}

PublicKey key_from(const char* type, OSSL_PARAM_BLD& builder) {
  const Owned<OSSL_PARAM> parameters(OSSL_PARAM_BLD_to_param(&builder), OSSL_PARAM_free);
  const Owned<EVP_PKEY_CTX> context(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr),
                                    EVP_PKEY_CTX_free);
  EVP_PKEY* key = nullptr;
  if (EVP_PKEY_fromdata_init(context.get()) == 1)
    EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get());
  return {key, EVP_PKEY_free};
}

/// Returns: nullptr if the key cannot be used.
PublicKey public_key_of(const nlohmann::json& key) {
  const Owned<OSSL_PARAM_BLD> builder(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  if (text_member(key, "kty") == "RSA") {
    const Owned<BIGNUM> modulus(new_number(bytes_member(key, "n")), BN_free);
    const Owned<BIGNUM> exponent(new_number(bytes_member(key, "e")), BN_free);
    const int bits = BN_num_bits(modulus.get());
    if (bits < rsa_bits_min || bits > rsa_bits_max || BN_num_bits(exponent.get()) < 2)
      return nullptr;
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
    return key_from("RSA", *builder);
  }

  const std::string curve = text_member(key, "crv");
  const bool is_known_curve = curve == "P-256" || curve == "P-384" || curve == "P-521";
  if (text_member(key, "kty") != "EC" || !is_known_curve) return nullptr;
  // The point is in uncompressed form (SEC 1, section 2.3.3).
  const std::string point = '\4' + bytes_member(key, "x") + bytes_member(key, "y");
  OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.c_str(),
                                  curve.size());
  OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                   point.size());
  return key_from("EC", *builder);
}

/// A token concatenates the two numbers of an ECDSA signature, but OpenSSL expects DER.
Blob to_der(std::string_view signature) {
  const Owned<ECDSA_SIG> numbers(ECDSA_SIG_new(), ECDSA_SIG_free);
  const std::size_t half = signature.size() / 2;
  ECDSA_SIG_set0(numbers.get(), new_number(signature.substr(0, half)),
                 new_number(signature.substr(half)));
  Blob der(static_cast<std::size_t>(i2d_ECDSA_SIG(numbers.get(), nullptr)));
  std::uint8_t* end = der.data();
  i2d_ECDSA_SIG(numbers.get(), &end);
  return der;
}

bool is_signed_by(EVP_PKEY& key, const Algorithm& algorithm, std::string_view text,
                  std::string_view signature) {
  const bool is_rsa = algorithm.curve_bits == 0;
  if (EVP_PKEY_is_a(&key, is_rsa ? "RSA" : "EC") != 1) return false;
  if (!is_rsa && (EVP_PKEY_get_bits(&key) != algorithm.curve_bits ||
                  std::ssize(signature) != (algorithm.curve_bits + 7) / 8 * 2))
    return false;

  const Owned<EVP_MD_CTX> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  EVP_PKEY_CTX* padding = nullptr;
  if (EVP_DigestVerifyInit_ex(context.get(), &padding, algorithm.digest, nullptr, nullptr, &key,
                              nullptr) != 1)
    return false;
  if (algorithm.name.starts_with("PS")) {
    EVP_PKEY_CTX_set_rsa_padding(padding, RSA_PKCS1_PSS_PADDING);
    EVP_PKEY_CTX_set_rsa_pss_saltlen(padding, RSA_PSS_SALTLEN_DIGEST);
  }

  const Blob expected = is_rsa ? Blob(signature.begin(), signature.end()) : to_der(signature);
  return EVP_DigestVerify(context.get(), expected.data(), expected.size(), as_bytes(text).data(),
                          text.size()) == 1;
}

}  // namespace

Result<KeySet> KeySet::parse(std::string_view jwks) {
  KeySet set;
  nlohmann::json document = parse_object(jwks);
  for (const nlohmann::json& key : document["keys"]) {
    if (const std::string use = text_member(key, "use"); !use.empty() && use != "sig") continue;
    if (PublicKey material = public_key_of(key))
      set.keys_.push_back({text_member(key, "kid"), text_member(key, "alg"), std::move(material)});
  }
  ERR_clear_error();
  if (set.keys_.empty())
    return Error(Errc::malformed,
                 "expected a JWKS with an RSA key of 2048 bits or more, or an EC key");
  return set;
}

Result<> KeySet::verify(std::string_view algorithm, std::string_view key_id, std::string_view text,
                        std::string_view signature) const {
  const auto* known = std::ranges::find(algorithms, algorithm, &Algorithm::name);
  if (known == algorithms.end())
    return Error(Errc::invalid_argument, "the token is not signed with RSA or ECDSA");
  const auto key = key_id.empty() && keys_.size() == 1 ? keys_.begin()
                                                       : std::ranges::find(keys_, key_id, &Key::id);
  if (key == keys_.end())
    return Error(Errc::not_found, "the issuer has no key with the token's `kid`");

  const bool valid = (key->algorithm.empty() || key->algorithm == algorithm) &&
                     is_signed_by(*key->material, *known, text, signature);
  ERR_clear_error();
  if (!valid) return Error(Errc::invalid_argument, "the token's signature is wrong");
  return {};
}

}  // namespace faultline::sasl
