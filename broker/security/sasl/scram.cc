#include "broker/security/sasl/scram.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "broker/security/sasl/text.h"

namespace faultline::sasl {
namespace {

// The size is limited because a broker keeps the first message until the final message arrives.
constexpr std::size_t scram_message_bytes_max = 8192;

Error bad_scram(std::string_view what) {
  return Error(Errc::malformed, fmt::format("SCRAM: {}", what));
}

/// Returns the value of the attribute at `index` if the attribute is called `name`.
std::optional<std::string_view> attribute(const std::vector<std::string_view>& attributes,
                                          std::size_t index, char name) {
  if (index >= attributes.size()) return std::nullopt;
  const std::string_view text = attributes[index];
  return text.size() > 2 && text[0] == name && text[1] == '=' ? std::optional(text.substr(2))
                                                              : std::nullopt;
}

/// Requires: `a` and `b` have the same length.
std::string exclusive_or(std::string a, std::string_view b) {
  for (std::size_t i = 0; i < a.size(); ++i) a[i] = static_cast<char>(a[i] ^ b[i]);
  return a;
}

}  // namespace

ScramServer::ScramServer(Mechanism mechanism, FindCredential find, std::string nonce,
                         std::string secret)
    : mechanism_(mechanism),
      find_(std::move(find)),
      nonce_(std::move(nonce)),
      secret_(std::move(secret)) {}

Result<Step> ScramServer::first_step(std::string_view token) {
  if (token.size() > scram_message_bytes_max) return bad_scram("the first message is too long");
  const std::vector<std::string_view> attributes = split(token, ',');
  if (attributes[0] != "n" && attributes[0] != "y")
    return bad_scram("channel binding is not served");

  const std::optional<std::string> user =
      from_sasl_name(attribute(attributes, 2, 'n').value_or(""));
  const std::optional<std::string_view> nonce = attribute(attributes, 3, 'r');
  if (!user || user->empty() || user->size() > user_bytes_max || !nonce)
    return bad_scram("expected a user and a nonce");
  if (!attributes[1].empty() && from_sasl_name(attribute(attributes, 1, 'a').value_or("")) != user)
    return Error(Errc::invalid_argument, "'" + *user + "' wants to act as another user");
  if (std::ranges::count(attributes, "tokenauth=true") > 0)
    return bad_scram("delegation tokens are not served");

  header_ = token.substr(0, attributes[0].size() + attributes[1].size() + 2);
  first_bare_ = token.substr(header_.size());
  user_ = *user;
  client_nonce_ = *nonce;

  // An unknown user gets a stable, made-up salt, so that the challenge does not reveal which users
  // exist.
  ScramCredential decoy;
  decoy.salt =
      printable_nonce(as_bytes(hmac(mechanism_, secret_, "salt of " + user_)).first(nonce_bytes));
  const ScramCredential credential = find_(user_).value_or(decoy);
  challenge_ = fmt::format("r={}{},s={},i={}", client_nonce_, nonce_, to_base64(credential.salt),
                           credential.iterations);
  return Step{challenge_};
}

Result<Step> ScramServer::final_step(std::string_view token) const {
  if (token.size() > 2 * scram_message_bytes_max) return bad_scram("the final message is too long");
  const std::vector<std::string_view> attributes = split(token, ',');
  if (attribute(attributes, 0, 'c') != to_base64(header_))
    return bad_scram("the final message does not repeat the header");

  // librdkafka before 2.6.1 prepends its own nonce a second time. Any other nonce may come from a
  // replay attack (CVE-2024-56128).
  const std::optional<std::string_view> nonce = attribute(attributes, 1, 'r');
  if (nonce != client_nonce_ + nonce_ && nonce != client_nonce_ + client_nonce_ + nonce_)
    return bad_scram("the final message has another nonce");

  const std::optional<std::string> proof =
      from_base64(attribute(attributes, attributes.size() - 1, 'p').value_or(""));
  if (!proof || proof->size() != digest_bytes(mechanism_)) return bad_scram("expected a proof");

  // The credential is looked up again, so that a client cannot begin a login and end it after its
  // password was changed.
  const std::optional<ScramCredential> credential = find_(user_);
  if (!credential) return Error(Errc::invalid_argument, "there is no user '" + user_ + "'");
  const std::string signed_text =
      fmt::format("{},{},{}", first_bare_, challenge_, token.substr(0, token.rfind(',')));
  const std::string client_key =
      exclusive_or(*proof, hmac(mechanism_, credential->stored_key, signed_text));
  if (!same_secret(hash(mechanism_, client_key), credential->stored_key))
    return Error(Errc::invalid_argument, "wrong password for '" + user_ + "'");
  return Step{"v=" + to_base64(hmac(mechanism_, credential->server_key, signed_text)),
              Identity{user_}};
}

ScramClient::ScramClient(Mechanism mechanism, std::string_view user, std::string nonce)
    : mechanism_(mechanism),
      nonce_(std::move(nonce)),
      first_bare_(fmt::format("n={},r={}", to_sasl_name(user), nonce_)) {}

Result<std::string> ScramClient::final_message(std::string_view challenge,
                                               const SaltPassword& salted) {
  if (challenge.size() > scram_message_bytes_max) return bad_scram("the challenge is too long");
  const std::vector<std::string_view> attributes = split(challenge, ',');
  const std::string_view nonce = attribute(attributes, 0, 'r').value_or("");
  const std::string salt = from_base64(attribute(attributes, 1, 's').value_or("")).value_or("");
  const std::int32_t iterations =
      integer_value<std::int32_t>(attribute(attributes, 2, 'i').value_or("")).value_or(0);
  if (!nonce.starts_with(nonce_) || salt.empty())
    return bad_scram("expected this client's nonce and a salt");
  if (iterations < iterations_min || iterations > iterations_max)
    return bad_scram("the number of iterations is out of range");

  const std::string salted_password = salted(salt, iterations);
  const ScramCredential credential = credential_of(mechanism_, salted_password, salt, iterations);
  const std::string message = fmt::format("c={},r={}", to_base64("n,,"), nonce);
  const std::string signed_text = fmt::format("{},{},{}", first_bare_, challenge, message);
  signature_ = "v=" + to_base64(hmac(mechanism_, credential.server_key, signed_text));
  const std::string client_key = hmac(mechanism_, salted_password, "Client Key");
  return message + ",p=" +
         to_base64(exclusive_or(client_key, hmac(mechanism_, credential.stored_key, signed_text)));
}

Result<> ScramClient::check_signature(std::string_view response) const {
  if (!signature_.empty() && same_secret(response.substr(0, response.find(',')), signature_))
    return {};
  return Error(Errc::invalid_argument,
               "the broker has not proved that it knows the user's credential");
}

}  // namespace faultline::sasl
