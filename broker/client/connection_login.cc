// The client's side of a SASL login (KIP-152), and its renewal on the same connection (KIP-368).
#include <fmt/ranges.h>

#include <array>

#include "base/text.h"
#include "broker/client/connection_core.h"
#include "broker/client/security.h"
#include "broker/protocol/messages/sasl_authenticate.h"
#include "broker/protocol/messages/sasl_handshake.h"
#include "broker/security/sasl/oauthbearer.h"
#include "broker/security/sasl/plain.h"
#include "broker/security/sasl/scram.h"
#include "broker/security/sasl/text.h"
#include "broker/security/web/read_url.h"
#include "runtime/jobs.h"

namespace faultline::client {
namespace {

/// Sends a token and returns the broker's token.
using SendToken = std::function<ClientResult<std::string>(std::string_view token)>;

ClientError login_failed(std::string why) {
  return ClientError(protocol::ErrorCode::sasl_authentication_failed, std::move(why));
}

ClientResult<> log_in_by_scram(const Env& env, const ClientSecurity& security,
                               const SendToken& send) {
  Result<> derived;
  const auto salted = [&](std::string_view salt, std::int32_t iterations) -> std::string {
    if (security.salted.salt == salt && security.salted.iterations == iterations)
      return security.salted.bytes;
    constexpr Duration time_per_iteration = 500ns;
    Result<std::string> bytes =
        run_job(env.jobs, time_per_iteration * iterations, [&]() -> Result<std::string> {
          return salt_password(security.mechanism, security.password.reveal(), salt, iterations);
        });
    if (!bytes) {
      derived = bytes.error();
      return {};
    }
    security.salted = {std::string(salt), iterations, *bytes};
    return *std::move(bytes);
  };

  std::array<std::uint8_t, sasl::nonce_bytes> random{};
  env.secrets.fill(random);
  sasl::ScramClient scram(security.mechanism, security.user, sasl::printable_nonce(random));
  const Result<std::string> proof = scram.final_message(TRY(send(scram.first_message())), salted);
  TRY(derived);
  if (!proof) return login_failed(proof.error().detail);
  if (const Result<> signed_by_broker = scram.check_signature(TRY(send(*proof))); !signed_by_broker)
    return login_failed(signed_by_broker.error().detail);
  return {};
}

Result<std::string> get_bearer_token(const Env& env, const ClientSecurity& security,
                                     Time deadline) {
  if (security.token_url.starts_with("file:")) {
    const std::string file = TRY(web::read_url(env, security.token_url, deadline));
    return std::string(without_blanks(std::string_view(file).substr(0, file.find('\n'))));
  }
  web::Form form{"Basic " + sasl::to_base64(security.user + ":" + security.password.reveal()),
                 "grant_type=client_credentials"};
  if (!security.token_scope.empty())
    form.fields += "&scope=" + web::form_encoded(security.token_scope);
  return sasl::access_token_of(TRY(web::read_url(env, security.token_url, deadline, &form)));
}

ClientResult<> log_in_by_token(const Env& env, const ClientSecurity& security,
                               const SendToken& send, Time deadline) {
  const Result<std::string> token = get_bearer_token(env, security, deadline);
  if (!token)
    return Error(token.error().code, "no token from " + web::shown_url(security.token_url) + ": " +
                                         token.error().detail);
  const std::string status = TRY(send(sasl::bearer_token(*token)));
  if (status.empty()) return {};
  TRY(send("\1"));  // The broker waits for this byte before it refuses the login.
  return login_failed(status);
}

}  // namespace

ClientResult<> Connection::log_in(Time deadline) {
  const ClientSecurity& security = *core_->config.security;
  const std::string mechanism(to_string(security.mechanism));
  const auto chosen = TRY(call(protocol::SaslHandshakeRequest{mechanism}, {.deadline = deadline}));
  if (chosen.error_code == protocol::ErrorCode::unsupported_sasl_mechanism)
    return ClientError(
        chosen.error_code,
        fmt::format("the listener has {}, not {}", fmt::join(chosen.mechanisms, ", "), mechanism));
  if (chosen.error_code != protocol::ErrorCode::none)
    return ClientError(chosen.error_code, "the listener expects no SASL login");

  const SendToken send = [&](std::string_view token) -> ClientResult<std::string> {
    const Time sent = core_->clock.now();
    const auto response =
        TRY(call(protocol::SaslAuthenticateRequest{Blob(token.begin(), token.end())},
                 {.deadline = deadline}));
    if (response.error_code != protocol::ErrorCode::none)
      return ClientError(response.error_code, response.error_message.value_or(""));
    // Like the Java client, this client renews the login when 85% of its lifetime has passed.
    constexpr std::int64_t lifetime_ms_max = std::int64_t{1} << 40;
    if (response.session_lifetime_ms > 0)
      core_->renewal_due =
          after(sent, 850us * std::min(response.session_lifetime_ms, lifetime_ms_max));
    return std::string(as_text(response.auth_bytes));
  };

  if (is_scram(security.mechanism)) return log_in_by_scram(core_->env, security, send);
  if (security.mechanism == sasl::Mechanism::oauthbearer)
    return log_in_by_token(core_->env, security, send, deadline);
  TRY(send(sasl::plain_token(security.user, security.password.reveal())));
  return {};
}

// No other request may come between the steps of a login. Calls wait here in a queue, so they stay
// in order.
ClientResult<> Connection::renew_login(Time deadline) {
  ++core_->calls_before_renewal;
  const Result<Mutex::Guard> turn = core_->renewing.lock(deadline);
  ClientResult<> renewed = turn ? ClientResult<>() : ClientError(turn.error());
  if (turn && core_->clock.now() >= core_->renewal_due) {
    core_->renewal_due = no_deadline;
    renewed = log_in(deadline);
    if (!renewed) core_->fail(Error(Errc::closed, "the login was not renewed"));
  }
  --core_->calls_before_renewal;

  if (renewed) return {};
  ClientError error = std::move(renewed).error();
  error.definite = true;  // The caller's own request was not sent.
  return error;
}

}  // namespace faultline::client
