// KeySet: the public keys of an issuer of tokens, from a JWKS (RFC 7517), and the signatures that they verify (RFC 7518).
//
// The algorithms are RS, PS and ES with 256, 384 and 512 bits. A token names its algorithm itself, so "none" and the algorithms
// with a shared key never verify: with those, anybody could sign.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

struct evp_pkey_st;

namespace faultline::sasl {

class KeySet {
 public:
  /// Skips keys that are not for signatures, keys of other types, and RSA keys below 2048 bits.
  /// Errors: malformed, also if no key is left.
  static Result<KeySet> parse(std::string_view jwks);

  /// `key_id` may be empty if the set has one key. Takes up to a millisecond.
  /// Errors: not_found (the set has no such key: the issuer may have a new one); invalid_argument.
  Result<> verify(std::string_view algorithm, std::string_view key_id, std::string_view text, std::string_view signature) const;

 private:
  struct Key {
    std::string id;
    std::string algorithm;                  // if empty, any algorithm that fits the key's type
    std::shared_ptr<evp_pkey_st> material;  // shared by copies
  };

  std::vector<Key> keys_;
};

}  // namespace faultline::sasl
