#include "app/servers/kafka/login.h"

#include "app/servers/kafka/wire_log.h"
#include "base/endian.h"
#include "broker/protocol/frame.h"
#include "broker/protocol/messages.h"
#include "broker/security/sasl/plain.h"
#include "broker/security/sasl/scram.h"

namespace faultline::harness {
namespace {

class LoginServer {
 public:
  LoginServer(Stream& to_program, const std::string& login)
      : to_program_(to_program),
        user_(login.substr(0, login.find(':'))),
        password_(login.substr(login.find(':') + 1)) {}

  Result<> serve(Stream& to_broker) {
    using enum protocol::ApiKey;
    while (!has_logged_in_) {
      const Slice frame = TRY(read_frame(to_program_));
      const auto api =
          static_cast<protocol::ApiKey>(load_be<std::int16_t>(frame.data() + length_bytes));
      if (api == sasl_handshake || api == sasl_authenticate) {
        TRY(respond_to(frame));
        continue;
      }

      TRY(write_all(to_broker, frame.bytes(), no_deadline));
      if (api != api_versions) return {};
      const Slice versions = TRY(read_frame(to_broker));
      TRY(write_all(to_program_, versions.bytes(), no_deadline));
    }
    return {};
  }

 private:
  static constexpr std::size_t length_bytes = 4;
  static constexpr std::size_t frame_bytes_max = 2 << 20;

  static Result<Slice> read_frame(Stream& stream) {
    std::vector<std::uint8_t> frame(length_bytes);
    TRY(read_exactly(stream, frame, no_deadline));
    const std::size_t length = load_be<std::uint32_t>(frame.data());
    if (length < sizeof(std::int16_t) || length > frame_bytes_max) return Error(Errc::malformed);

    frame.resize(length_bytes + length);
    TRY(read_exactly(stream, MutableBytes(frame).subspan(length_bytes), no_deadline));
    return Slice::copy_of(Bytes(frame));
  }

  template <class Response>
  Result<> send(const protocol::RequestHeader& header, const Response& response) {
    TRY(write_all(to_program_,
                  protocol::response_frame(header.correlation_id, header.api_version, response),
                  no_deadline));
    return response.error_code == protocol::ErrorCode::none ? Result<>()
                                                            : Error(Errc::invalid_argument);
  }

  Result<> respond_to(const Slice& frame) {
    codec::Reader reader(frame.from(length_bytes));
    const protocol::RequestHeader header = TRY(protocol::decode_request_header(reader));
    const WireLog::Message request =
        TRY(protocol::request_of(header.api_key).decode(reader, header.api_version));
    if (header.api_key == protocol::ApiKey::sasl_handshake)
      return begin(header, sasl::mechanism_named(
                               message_as<protocol::SaslHandshakeRequest>(request).mechanism));

    const Result<std::string> token =
        step(as_text(message_as<protocol::SaslAuthenticateRequest>(request).auth_bytes));
    protocol::SaslAuthenticateResponse response;
    if (token) {
      response.auth_bytes.assign(token->begin(), token->end());
    } else {
      response.error_code = protocol::ErrorCode::sasl_authentication_failed;
      response.error_message =
          "Authentication failed: these are not the user and the password of --login";
    }
    return send(header, response);
  }

  Result<> begin(const protocol::RequestHeader& header, std::optional<sasl::Mechanism> mechanism) {
    if (mechanism == sasl::Mechanism::plain)
      exchange_ = [this](std::string_view token) {
        return sasl::check_plain(token, {{"user_" + user_, Secret(password_)}});
      };
    if (mechanism && is_scram(*mechanism)) exchange_ = scram_server(*mechanism);

    const protocol::ErrorCode code =
        exchange_ ? protocol::ErrorCode::none : protocol::ErrorCode::unsupported_sasl_mechanism;
    TRY(send(header,
             protocol::SaslHandshakeResponse{code, {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}}));

    // After a version 0 handshake, each token has only a length prefix.
    while (header.api_version == 0 && !has_logged_in_) {
      const Slice frame = TRY(read_frame(to_program_));
      const std::string token = TRY(step(as_text(frame.bytes().subspan(length_bytes))));
      std::array<std::uint8_t, length_bytes> length{};
      store_be(length.data(), static_cast<std::uint32_t>(token.size()));
      TRY(write_all(to_program_, as_bytes(std::string(as_text(length)) + token), no_deadline));
    }
    return {};
  }

  sasl::ServerExchange scram_server(sasl::Mechanism mechanism) const {
    const auto find = [this,
                       mechanism](std::string_view user) -> std::optional<sasl::ScramCredential> {
      if (user != user_) return std::nullopt;
      return credential_of(mechanism,
                           salt_password(mechanism, password_, "salt", sasl::iterations_min),
                           "salt", sasl::iterations_min);
    };
    return sasl::ScramServer(mechanism, find, "simulated", "simulated");
  }

  Result<std::string> step(std::string_view token) {
    if (!exchange_) return Error(Errc::malformed);
    const sasl::Step next = TRY(exchange_(token));
    has_logged_in_ = next.identity.has_value();
    return next.response;
  }

  Stream& to_program_;
  const std::string user_;
  const std::string password_;
  sasl::ServerExchange exchange_;
  bool has_logged_in_ = false;
};

}  // namespace

Result<> serve_login(Stream& to_program, Stream& to_broker, const std::string& login) {
  return LoginServer(to_program, login).serve(to_broker);
}

}  // namespace faultline::harness
