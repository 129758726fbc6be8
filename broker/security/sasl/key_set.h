// KeySet: holds a token issuer's public keys from a JWKS (RFC 7517), and verifies signatures with
// them (RFC 7518).
//
// The supported algorithms are RS, PS and ES with 256, 384 and 512 bits. A token names its own
// algorithm. So "none" and the shared-key algorithms are always rejected, because they would let
// anybody sign a token.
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
  Result<> verify(std::string_view algorithm, std::string_view key_id, std::string_view text,
                  std::string_view signature) const;

 private:
  struct Key {
    std::string id;
    std::string algorithm;  // An empty name allows any algorithm that fits the key's type.
    std::shared_ptr<evp_pkey_st> material;  // Copies of a Key share the key material.
  };

  std::vector<Key> keys_;
};

}  // namespace faultline::sasl
