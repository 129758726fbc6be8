// Fuzzes the tokens that an unauthenticated peer sends to each SASL mechanism, the tokens that a
// fake broker sends to our client, and the SASL configuration texts. The input is split at each
// 0xff into the tokens of one login. No login may succeed, because the fuzzer has no secret.
#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "broker/security/sasl/oauthbearer.h"
#include "broker/security/sasl/plain.h"
#include "broker/security/sasl/scram.h"
#include "broker/security/sasl/text.h"

using namespace faultline;
using namespace faultline::sasl;

namespace {

// The base point of P-256, as the public key of an issuer.
constexpr std::string_view issuer_keys = R"({"keys": [{"kty": "EC", "crv": "P-256", "kid": "k",
  "x": "axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY", "y": "T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"}]})";

void try_login(const ServerExchange& exchange, const std::vector<std::string_view>& tokens) {
  for (const std::string_view token : tokens) {
    const Result<Step> step = exchange(token);
    if (!step) return;
    ENSURE(!step->identity);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const KeySet keys = KeySet::parse(issuer_keys).value();
  const std::string_view input = as_text(Bytes(data, size));
  const std::vector<std::string_view> tokens = split(input, '\xff');

  try_login([](std::string_view token) { return check_plain(token, {{"user_a", Secret("\xff")}}); },
            tokens);
  try_login(BearerServer([](std::string_view jwt) { return check_jwt(jwt, keys, {}, WallTime()); }),
            tokens);
  for (const Mechanism mechanism : {Mechanism::scram_sha_256, Mechanism::scram_sha_512}) {
    const auto find = [&](std::string_view user) {
      return user == "a" ? std::optional(credential_of(mechanism, "salted", "salt", iterations_min))
                         : std::nullopt;
    };
    try_login(ScramServer(mechanism, find, "server", "secret"), tokens);
    ScramClient client(mechanism, "a", "client");
    static_cast<void>(client.final_message(
        tokens.front(), [](std::string_view, std::int32_t) { return "salted"; }));
    ENSURE(!client.check_signature(tokens.back()));
  }
  static_cast<void>(parse_jaas(Secret(std::string(input))));
  static_cast<void>(KeySet::parse(input));
  static_cast<void>(access_token_of(input));
  return 0;
}
