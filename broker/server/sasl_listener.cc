#include "broker/server/sasl_listener.h"

#include <algorithm>
#include <array>

#include "base/text.h"
#include "broker/security/sasl/plain.h"
#include "broker/security/sasl/scram.h"
#include "broker/security/web/read_url.h"

namespace faultline {
namespace {

using sasl::Mechanism;

constexpr TracePoint keys_not_read{"auth.jwks_not_read", TraceLevel::warning};

constexpr Duration issuer_timeout = 3s;
// A token with an unknown key triggers a request to the issuer. Any peer can present such a token,
// so these requests are at least this far apart.
constexpr Duration issuer_pause = 5s;

std::optional<sasl::ScramCredential> credential_in(const metadata::ClusterImage& image,
                                                   Mechanism mechanism, std::string_view user) {
  const auto found =
      image.scram_credentials().find({std::string(user), static_cast<std::int8_t>(mechanism)});
  if (found == image.scram_credentials().end()) return std::nullopt;
  const metadata::ScramRecord& record = found->second;
  return sasl::ScramCredential{std::string(as_text(record.salt)), record.iterations,
                               std::string(as_text(record.stored_key)),
                               std::string(as_text(record.server_key))};
}

}  // namespace

Result<std::unique_ptr<SaslListener>> SaslListener::open(Env& env, const BrokerConfig& config,
                                                         const std::string& name) {
  const auto wrong = [&](const std::string& what) {
    return Error(Errc::invalid_argument, "listener " + name + ": " + what);
  };
  if (config.trusts_all_peers())
    return wrong(
        "any peer could skip the login as a node, since no cluster key is required: see `faultline "
        "key --help`");

  std::unique_ptr<SaslListener> listener(
      new SaslListener(env, security_settings_of(config.security, name)));
  for (const std::string_view wanted : list_items(listener->settings_.sasl_enabled_mechanisms)) {
    const std::optional<Mechanism> mechanism = sasl::mechanism_named(in_capitals(wanted));
    if (!mechanism)
      return wrong("sasl.enabled.mechanisms: " + std::string(wanted) + " is not served");
    const Result<> enabled =
        listener->enable(*mechanism, security_settings_of(config.security, name, wanted));
    if (!enabled)
      return enabled.error() == Errc::cancelled ? enabled.error() : wrong(enabled.error().detail);
  }

  if (listener->lifetimes_.empty())
    return wrong(
        "sasl.enabled.mechanisms must name PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
  return listener;
}

Result<> SaslListener::enable(Mechanism mechanism, const SecuritySettings& own) {
  lifetimes_[mechanism] = std::chrono::milliseconds(own.connections_max_reauth_ms);
  if (mechanism == Mechanism::oauthbearer) return enable_tokens(own);
  if (mechanism != Mechanism::plain) return {};
  if (!own.sasl_jaas_config.empty()) plain_users_ = TRY(sasl::parse_jaas(own.sasl_jaas_config));
  if (std::ranges::any_of(plain_users_,
                          [](const auto& option) { return option.first.starts_with("user_"); }))
    return {};
  return Error(Errc::invalid_argument,
               "PLAIN needs users, as options user_NAME=\"PASSWORD\" in sasl.jaas.config");
}

Result<> SaslListener::enable_tokens(const SecuritySettings& own) {
  keys_url_ = own.sasl_oauthbearer_jwks_endpoint_url;
  keys_interval_ = std::chrono::milliseconds(own.sasl_oauthbearer_jwks_endpoint_refresh_ms);
  token_rules_.issuer = own.sasl_oauthbearer_expected_issuer;
  for (const std::string_view audience : list_items(own.sasl_oauthbearer_expected_audience))
    token_rules_.audiences.emplace_back(audience);
  token_rules_.user_claim = own.sasl_oauthbearer_sub_claim_name;
  token_rules_.clock_skew_seconds = own.sasl_oauthbearer_clock_skew_seconds;

  const auto needs = [](std::string_view key) {
    return Error(Errc::invalid_argument, "OAUTHBEARER needs sasl.oauthbearer." + std::string(key));
  };
  if (keys_url_.empty()) return needs("jwks.endpoint.url");
  if (web::has_credentials(keys_url_))
    return needs("jwks.endpoint.url without a user or a password");
  if (token_rules_.issuer.empty() && !own.sasl_oauthbearer_allow_unverified_issuer)
    return needs("expected.issuer");
  if (token_rules_.audiences.empty() && !own.sasl_oauthbearer_allow_unverified_audience)
    return needs("expected.audience");

  if (keys_url_.starts_with("http")) {
    refresh_keys();
  } else if (const Result<> read = read_keys(); !read) {
    return Error(read.error().code,
                 "sasl.oauthbearer.jwks.endpoint.url: " + to_string(read.error()));
  }
  return {};
}

std::vector<std::string> SaslListener::mechanism_names() const {
  std::vector<std::string> names;
  for (const auto& [mechanism, lifetime] : lifetimes_) names.emplace_back(to_string(mechanism));
  return names;
}

Result<> SaslListener::read_keys() {
  keys_ = TRY(sasl::KeySet::parse(
      TRY(web::read_url(env_, keys_url_, after(env_.clock.now(), issuer_timeout)))));
  keys_due_ = after(env_.clock.now(), keys_interval_);
  return {};
}

/// Keeps the old keys if the new keys cannot be read. Other logins use the old keys during the
/// refresh.
void SaslListener::refresh_keys() {
  if (env_.clock.now() < next_read_) return;
  next_read_ = after(env_.clock.now(), std::min(issuer_pause, keys_interval_));
  if (const Result<> read = read_keys(); !read)
    env_.trace.emit(keys_not_read,
                    {{"url", web::shown_url(keys_url_)}, {"why", to_string(read.error())}});
}

/// Validates a token. If its key is unknown, refreshes the issuer's keys and tries once more.
Result<sasl::Identity> SaslListener::check_token(std::string_view jwt) {
  Result<sasl::Identity> identity = check_jwt(jwt, *keys_, token_rules_, env_.clock.wall_now());
  if (identity || identity.error() != Errc::not_found) return identity;
  refresh_keys();
  return check_jwt(jwt, *keys_, token_rules_, env_.clock.wall_now());
}

Result<sasl::ServerExchange> SaslListener::begin(Mechanism mechanism,
                                                 const metadata::ClusterImage& image) {
  if (mechanism == Mechanism::plain)
    return sasl::ServerExchange(
        [this](std::string_view token) { return sasl::check_plain(token, plain_users_); });
  if (mechanism == Mechanism::oauthbearer) {
    if (!keys_ || env_.clock.now() >= keys_due_) refresh_keys();
    if (!keys_)
      return Error(Errc::unreachable, "the keys of the tokens' issuer have not been read yet");
    return sasl::ServerExchange(
        sasl::BearerServer([this](std::string_view jwt) { return check_token(jwt); }));
  }

  std::array<std::uint8_t, sasl::nonce_bytes> random{};
  env_.secrets.fill(random);
  const auto find = [&image, mechanism](std::string_view user) {
    return credential_in(image, mechanism, user);
  };
  // The salts of unknown users are derived from the producer id secret, because all brokers share
  // it and it never changes.
  return sasl::ServerExchange(sasl::ScramServer(mechanism, find, sasl::printable_nonce(random),
                                                to_string(image.producer_ids().secret)));
}

}  // namespace faultline
