#include "broker/security/sasl/oauthbearer.h"

#include <algorithm>

#include "base/text.h"
#include "broker/security/sasl/json.h"
#include "broker/security/sasl/text.h"

namespace faultline::sasl {
namespace {

constexpr std::size_t bearer_bytes_max = 64 * 1024;
constexpr char pair_end = '\1';

Error bad_token(std::string why) { return Error(Errc::invalid_argument, std::move(why)); }

/// Returns a time claim in seconds since 1970. The time is capped at the year 2200, so that it fits
/// in a Duration.
std::optional<std::int64_t> time_claim(const nlohmann::json& claims, const char* name) {
  constexpr double latest = 7'258'118'400;
  const auto found = claims.find(name);
  if (found == claims.end() || !found->is_number()) return std::nullopt;
  return static_cast<std::int64_t>(std::clamp(found->get<double>(), 0.0, latest));
}

/// `aud` is a string or a list of strings. nlohmann's iterators treat a string like a list with one
/// element.
bool names_audience(const nlohmann::json& claims, const std::vector<std::string>& expected) {
  const auto named = claims.find("aud");
  if (named == claims.end() || named->is_object()) return false;
  return std::any_of(named->begin(), named->end(), [&](const nlohmann::json& audience) {
    return audience.is_string() && std::ranges::count(expected, audience.get<std::string>()) > 0;
  });
}

Result<Identity> check_claims(const nlohmann::json& claims, const TokenRules& rules, WallTime now) {
  const std::optional<std::int64_t> expires = time_claim(claims, "exp");
  if (!expires || !time_claim(claims, "iat")) return bad_token("the token lacks `exp` or `iat`");
  const std::chrono::seconds skew(rules.clock_skew_seconds);
  const Duration left = std::chrono::seconds(*expires) - now.time_since_epoch();
  if (left + skew <= 0s) return bad_token("the token has expired");
  if (std::chrono::seconds(time_claim(claims, "nbf").value_or(0)) > now.time_since_epoch() + skew)
    return bad_token("the token is not valid yet");

  if (!rules.issuer.empty() && text_member(claims, "iss") != rules.issuer)
    return bad_token("the token is of another issuer");
  if (!rules.audiences.empty() && !names_audience(claims, rules.audiences))
    return bad_token("the token is for another audience");
  const std::string user = text_member(claims, rules.user_claim);
  if (user.empty() || user.size() > user_bytes_max)
    return bad_token("the token names no user in `" + rules.user_claim + "`");
  return Identity{user, left > 0s ? left : left + skew};
}

}  // namespace

Result<Identity> check_jwt(std::string_view jwt, const KeySet& keys, const TokenRules& rules,
                           WallTime now) {
  if (std::ranges::count(jwt, '.') != 2)
    return Error(Errc::malformed, "the token is not a signed JWT");
  const std::vector<std::string_view> parts = split(jwt, '.');
  const nlohmann::json header = parse_object(from_base64url(parts[0]).value_or(""));
  if (header.contains("crit")) return bad_token("the token needs extensions (`crit`)");
  TRY(keys.verify(text_member(header, "alg"), text_member(header, "kid"),
                  jwt.substr(0, jwt.rfind('.')), from_base64url(parts[2]).value_or("")));
  return check_claims(parse_object(from_base64url(parts[1]).value_or("")), rules, now);
}

std::string bearer_token(std::string_view jwt) {
  return std::string("n,,")
      .append(1, pair_end)
      .append("auth=Bearer ")
      .append(jwt)
      .append(2, pair_end);
}

Result<std::string> access_token_of(std::string_view response) {
  std::string token = text_member(parse_object(response), "access_token");
  if (token.empty()) return Error(Errc::malformed, "the response has no access_token");
  return token;
}

Result<Step> BearerServer::operator()(std::string_view token) {
  if (failure_) return *failure_;
  if (token.size() > bearer_bytes_max)
    return Error(Errc::malformed, "OAUTHBEARER: the token is too long");

  const std::vector<std::string_view> pairs = split(token, pair_end);
  const std::vector<std::string_view> header = split(pairs[0], ',');
  constexpr std::string_view scheme = "auth=bearer ";
  const auto auth = std::ranges::find_if(
      pairs, [&](auto pair) { return in_lower_case(pair.substr(0, scheme.size())) == scheme; });
  if (header.size() != 3 || header[0] != "n" || auth == pairs.end())
    return Error(Errc::malformed, "OAUTHBEARER: expected a header and a bearer token");

  Result<Identity> identity = check_(without_blanks(auth->substr(scheme.size())));
  if (identity && !header[1].empty() && header[1] != "a=" + to_sasl_name(identity->user))
    identity = bad_token("'" + identity->user + "' wants to act as another user");
  if (identity) return Step{{}, *identity};
  failure_ = Error(Errc::invalid_argument, identity.error().detail);
  return Step{R"({"status":"invalid_token"})"};
}

}  // namespace faultline::sasl
