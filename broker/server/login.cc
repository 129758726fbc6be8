// Another request in the middle of a login gets ILLEGAL_SASL_STATE before the close only if it is
// Metadata, or if its response has an error code for the whole request. Kerberos is missing because
// it needs a KDC, which the simulator lacks.
#include "broker/server/login.h"

#include <algorithm>
#include <utility>

#include "base/endian.h"
#include "broker/protocol/any_message.h"
#include "broker/protocol/messages/metadata.h"
#include "broker/protocol/messages/sasl_authenticate.h"
#include "broker/protocol/messages/sasl_handshake.h"
#include "codec/tables.h"

namespace faultline {
namespace {

constexpr TracePoint login_refused{"auth.login_refused", TraceLevel::warning};
constexpr TracePoint logged_in{"auth.logged_in", TraceLevel::debug};

// Requests decoded here are not charged for their memory, so they are limited to this many array
// elements.
constexpr std::size_t login_elements_max = 1000;

/// Returns an upper estimate of a step's cost. A step computes a few hashes, or checks a signature
/// and parses the token's JSON.
Duration cost_of_step(sasl::Mechanism mechanism, std::size_t token_bytes) {
  return (mechanism == sasl::Mechanism::oauthbearer ? 500us : 20us) +
         20ns * static_cast<std::int64_t>(token_bytes);
}

/// Returns whether a step failed because of the client's credentials. Otherwise the broker could
/// not check the credentials, and sends no response. Clients give up permanently after
/// SASL_AUTHENTICATION_FAILED, but retry after a closed connection.
bool is_refusal(const Error& error) {
  return error == Errc::invalid_argument || error == Errc::malformed;
}

FinishRequest respond_with(std::vector<Slice> frame) {
  return [frame = std::move(frame)]() -> Result<Reply> { return Reply{frame}; };
}

/// Builds an ILLEGAL_SASL_STATE response to any request. Returns no frame if the response has no
/// error field and would look like a success.
std::vector<Slice> illegal_state_frame(const protocol::RequestHeader& header,
                                       protocol::Reader& body) {
  if (!protocol::api_info(header.api_key).has(header.api_version)) return {};
  // A client sends Metadata first. Before version 13, its response has only per-topic errors.
  if (header.api_key == protocol::ApiKey::metadata) {
    const auto request = protocol::decode<protocol::MetadataRequest>(body, header.api_version);
    if (!request) return {};
    protocol::MetadataResponse response;
    response.error_code = ErrorCode::illegal_sasl_state;
    for (const auto& topic :
         request->topics.value_or(std::vector<protocol::MetadataRequest::Topic>()))
      response.topics.push_back(
          {response.error_code, topic.name.value_or(""), topic.topic_id, false, {}});
    return protocol::response_frame(header.correlation_id, header.api_version, response);
  }

  const protocol::AnyMessage& kind = protocol::response_of(header.api_key);
  for (const codec::Field& field : kind.type.fields) {
    if (field.type != &codec::Described<ErrorCode>::type || !field.exists(header.api_version))
      continue;
    const protocol::AnyMessage::Object response = kind.make();
    *reinterpret_cast<ErrorCode*>(static_cast<char*>(response.get()) + field.offset) =
        ErrorCode::illegal_sasl_state;
    return protocol::response_frame(kind.key, header.correlation_id, header.api_version, kind.type,
                                    response.get(), no_pause);
  }
  return {};
}

}  // namespace

Result<std::optional<FinishRequest>> Login::screen(const Slice& frame) {
  using protocol::ApiKey;
  using Screened = std::optional<FinishRequest>;
  if (state_ == State::bare_tokens) return Screened(TRY(take_bare_token(frame)));
  if (state_ == State::complete && ends_ == no_deadline) return Screened();
  if (state_ == State::complete && !asks_for(ApiKey::sasl_handshake, frame)) {
    if (env_.clock.now() < ends_) return Screened();
    return Error(Errc::timed_out, "the login of " + caller_.principal + " has expired");
  }

  protocol::Reader reader(frame, login_elements_max);
  reader.be_lenient();
  const protocol::RequestHeader header = TRY(protocol::decode_request_header(reader));
  if (state_ == State::before_handshake && header.api_key == ApiKey::api_versions &&
      version_requests_left_-- > 0) {
    if (protocol::api_info(ApiKey::api_versions).has(header.api_version))
      version_requests_left_ = 0;
    return Screened();
  }

  if (state_ != State::tokens && header.api_key == ApiKey::sasl_handshake)
    return Screened(TRY(handshake(
        header, TRY(protocol::decode<protocol::SaslHandshakeRequest>(reader, header.api_version))
                    .mechanism)));
  if (state_ == State::tokens && header.api_key == ApiKey::sasl_authenticate)
    return Screened(TRY(take_token(
        header, TRY(protocol::decode<protocol::SaslAuthenticateRequest>(reader, header.api_version))
                    .auth_bytes)));

  Error out_of_turn(Errc::malformed,
                    std::string(to_string(header.api_key)) + " came before a SASL login");
  if (state_ == State::tokens && mechanism_ == sasl::Mechanism::oauthbearer) {
    // kafkajs mistakes the error status for a bad token for success, and never acknowledges it.
    // Supply the acknowledgement here, so that the real reason for the failure can be logged.
    const Result<sasl::Step> acknowledged = exchange_("\1");
    if (!acknowledged && acknowledged.error() == Errc::invalid_argument)
      out_of_turn = acknowledged.error();
  }
  return Screened(fail(out_of_turn, state_ == State::tokens ? illegal_state_frame(header, reader)
                                                            : std::vector<Slice>()));
}

Result<FinishRequest> Login::handshake(const protocol::RequestHeader& header,
                                       const std::string& name) {
  protocol::SaslHandshakeResponse response;
  response.mechanisms = listener_.mechanism_names();
  const auto frame = [&] {
    return protocol::response_frame(header.correlation_id, header.api_version, response);
  };

  const std::optional<sasl::Mechanism> mechanism = sasl::mechanism_named(name);
  if (!mechanism || !listener_.serves(*mechanism)) {
    constexpr std::size_t name_bytes_max = 20;  // See RFC 4422, section 3.1.
    response.error_code = ErrorCode::unsupported_sasl_mechanism;
    return fail(Error(Errc::unsupported,
                      "the listener has no mechanism '" + name.substr(0, name_bytes_max) + "'"),
                frame());
  }
  if (has_principal_ && (*mechanism != mechanism_ || header.api_version == 0)) {
    response.error_code = ErrorCode::illegal_sasl_state;
    return fail(
        Error(Errc::malformed,
              "a login is renewed with the same mechanism, and with version 1 of the handshake"),
        frame());
  }

  mechanism_ = *mechanism;
  exchange_ = TRY(listener_.begin(mechanism_, *TRY(starter_.current_metadata())));
  state_ = header.api_version == 0 ? State::bare_tokens : State::tokens;
  return respond_with(frame());
}

Result<FinishRequest> Login::take_bare_token(const Slice& frame) {
  const Result<std::string> token = step(as_text(frame));
  if (!token && is_refusal(token.error())) return fail(token.error(), {});
  std::string response = std::string(protocol::frame_length_bytes, '\0') + TRY(token);
  store_be(reinterpret_cast<std::uint8_t*>(response.data()),
           static_cast<std::int32_t>(token->size()));
  return respond_with({Slice::copy_of(response)});
}

Result<FinishRequest> Login::take_token(const protocol::RequestHeader& header, const Blob& token) {
  protocol::SaslAuthenticateResponse response;
  const auto frame = [&] {
    return protocol::response_frame(header.correlation_id, header.api_version, response);
  };

  const Result<std::string> next = step(as_text(token));
  if (!next && is_refusal(next.error())) {
    response.error_code = ErrorCode::sasl_authentication_failed;
    response.error_message = "Authentication failed: invalid credentials for SASL mechanism " +
                             std::string(to_string(mechanism_));
    return fail(next.error(), frame());
  }
  if (!next) return next.error();

  response.auth_bytes.assign(next->begin(), next->end());
  // A lifetime of 0 would mean that the login never expires.
  if (state_ == State::complete && ends_ != no_deadline)
    response.session_lifetime_ms = std::max<std::int64_t>((ends_ - env_.clock.now()) / 1ms, 1);
  return respond_with(frame());
}

/// Processes one token from the client, and returns the token to send back.
Result<std::string> Login::step(std::string_view token) {
  // The frames of a renewal may be as large as any request, and the cost of such a token would
  // delay all other logins.
  if (std::ssize(token) > listener_.settings().sasl_server_max_receive_size)
    return Error(Errc::too_large, "a token is larger than sasl.server.max.receive.size");
  TRY(budget_.spend(caller_.host, cost_of_step(mechanism_, token.size()),
                    after(env_.clock.now(), login_step_timeout)));
  sasl::Step step = TRY(exchange_(token));
  if (step.identity) TRY(complete(*step.identity));
  return std::move(step.response);
}

Result<> Login::complete(const sasl::Identity& identity) {
  const std::string principal = "User:" + identity.user;
  if (has_principal_ && principal != caller_.principal)
    return Error(Errc::invalid_argument,
                 "the login of " + caller_.principal + " cannot be renewed as " + principal);

  caller_.principal = principal;
  has_principal_ = true;
  state_ = State::complete;
  exchange_ = nullptr;

  const Time now = env_.clock.now();
  const Duration lifetime = listener_.lifetime(mechanism_);
  ends_ = std::min(lifetime > 0s ? after(now, lifetime) : no_deadline,
                   identity.valid_for ? after(now, *identity.valid_for) : no_deadline);
  env_.trace.emit(
      logged_in,
      {{"principal", principal}, {"host", caller_.host}, {"mechanism", to_string(mechanism_)}});
  return {};
}

/// Fails the login, and sends `response` after a delay. The delay slows down password guessing, and
/// stops a client with a wrong password from reconnecting at full speed (KIP-306).
FinishRequest Login::fail(const Error& why, std::vector<Slice> response) {
  state_ = State::failed;
  env_.trace.emit(login_refused,
                  {{"host", caller_.host}, {"listener", caller_.listener}, {"why", why.detail}});
  const Time due = after(
      env_.clock.now(),
      std::chrono::milliseconds(listener_.settings().connection_failed_authentication_delay_ms));
  return [due, response = std::move(response)]() -> Result<Reply> {
    TRY(sleep_until(due));
    return Reply{.frame = response, .first_error = ErrorCode::sasl_authentication_failed};
  };
}

}  // namespace faultline
