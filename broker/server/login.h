// Login: the SASL state of one connection (KIP-43, KIP-152, KIP-368). It sees each frame of a
// client before the dispatcher does, and lets a request pass only while a login is valid.
//
//   before the handshake   one ApiVersions passes; SaslHandshake chooses the mechanism; anything
//                          else closes the connection
//   tokens                 as bare frames after version 0 of the handshake, in SaslAuthenticate
//                          after version 1
//   complete               requests pass, until the login's lifetime ends; a new handshake renews
//                          it, also after its end
//   failed                 the client gets the error after a delay, and the connection ends
//
// A renewal keeps the mechanism and the user. So the principal of a connection never changes after
// its first request.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/protocol/frame.h"
#include "broker/server/login_budget.h"
#include "broker/server/request_starter.h"
#include "broker/server/sasl_listener.h"

namespace faultline {

/// The time limit for a peer to take each step of a login, and for a step to wait for the
/// LoginBudget.
inline constexpr Duration login_step_timeout = 10s;

class Login {
 public:
  /// All arguments must outlive this object.
  Login(Env& env, SaslListener& listener, LoginBudget& budget, RequestStarter& starter,
        Caller& caller)
      : env_(env), listener_(listener), budget_(budget), starter_(starter), caller_(caller) {}

  /// If the frame is part of a login, handles it and returns a function that produces the reply.
  /// Returns nothing for an ordinary request that may be served. Suspends. After any error, the
  /// caller must close the connection.
  Result<std::optional<FinishRequest>> screen(const Slice& frame);

  /// Whether there has been a login, which has set the caller's principal.
  bool has_principal() const { return has_principal_; }
  /// Returns whether the login has failed. No more frames may be read after that.
  bool has_failed() const { return state_ == State::failed; }

 private:
  enum class State : std::uint8_t { before_handshake, bare_tokens, tokens, complete, failed };

  Result<FinishRequest> handshake(const protocol::RequestHeader& header, const std::string& name);
  Result<FinishRequest> take_bare_token(const Slice& frame);
  Result<FinishRequest> take_token(const protocol::RequestHeader& header, const Blob& token);
  Result<std::string> step(std::string_view token);
  Result<> complete(const sasl::Identity& identity);
  FinishRequest fail(const Error& why, std::vector<Slice> response);

  // These members never change.
  Env& env_;
  SaslListener& listener_;
  LoginBudget& budget_;
  RequestStarter& starter_;
  Caller& caller_;
  // These members change, and exist only in memory.
  State state_ = State::before_handshake;
  /// A client may try versions of ApiVersions that the broker does not know.
  std::int32_t version_requests_left_ = 3;
  sasl::Mechanism mechanism_ = sasl::Mechanism::plain;
  sasl::ServerExchange exchange_;
  bool has_principal_ = false;
  Time ends_ = no_deadline;
};

}  // namespace faultline
