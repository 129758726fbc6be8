#include "broker/security/sasl/plain.h"

#include <algorithm>

#include "broker/security/sasl/text.h"

namespace faultline::sasl {

std::string plain_token(std::string_view user, std::string_view password) {
  return std::string(1, '\0').append(user).append(1, '\0').append(password);
}

Result<Step> check_plain(std::string_view token, const JaasOptions& users) {
  if (std::ranges::count(token, '\0') != 2)
    return Error(Errc::malformed, "a token of PLAIN has three parts");
  const std::vector<std::string_view> parts = split(token, '\0');
  const std::string_view acts_as = parts[0];
  const std::string user(parts[1]);
  const std::string_view password = parts[2];
  if (user.empty() || user.size() > user_bytes_max || password.empty())
    return Error(Errc::malformed, "expected a user's name and a password");

  const auto known = users.find("user_" + user);
  if (known == users.end()) return Error(Errc::invalid_argument, "there is no user '" + user + "'");
  if (!same_secret(password, known->second.reveal()))
    return Error(Errc::invalid_argument, "wrong password for '" + user + "'");
  if (!acts_as.empty() && acts_as != user)
    return Error(Errc::invalid_argument, "'" + user + "' wants to act as another user");
  return Step{{}, Identity{user}};
}

}  // namespace faultline::sasl
