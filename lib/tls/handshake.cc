// The handshake of a TlsStream and its error messages, which are the only information that an
// operator gets about a failure.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>

#include "base/names/printable.h"
#include "runtime/jobs.h"
#include "tls/fitness.h"
#include "tls/material.h"
#include "tls/names.h"
#include "tls/stream.h"
#include "tls/wire.h"

namespace faultline::tls {
namespace {

constexpr TracePoint handshake_failed{"tls.handshake_failed", TraceLevel::warning};

// Most handshake flights (the messages that one side sends in a row) fit in this many bytes.
constexpr std::size_t flight_bytes = 4096;
// A flight takes about this long with X25519 and P-256. The client chooses the curve, and P-384
// takes seven times as long.
constexpr Duration flight_cost_min = 400us;
// A step that took longer was probably interrupted by another process.
constexpr Duration step_cost_max = 20ms;
// A server waits this long for the client to read an alert. Closing a socket with unread bytes
// sends a reset, which can overtake the alert.
constexpr Duration alert_linger = 100ms;

/// Saves a description of the rejected certificate, because OpenSSL does not keep the certificate.
int note_refusal(int is_good, X509_STORE_CTX* check) {
  if (is_good == 1) return 1;
  const auto* session =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const X509& certificate = *X509_STORE_CTX_get0_cert(check);
  const int code = X509_STORE_CTX_get_error(check);

  std::string why = X509_verify_cert_error_string(code);
  const bool is_self_signed = code == X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN ||
                              code == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT;
  if (code == X509_V_ERR_HOSTNAME_MISMATCH || code == X509_V_ERR_IP_ADDRESS_MISMATCH) {
    why += fmt::format("; its names are [{}]", fmt::join(hosts_of(certificate), ", "));
  } else if (code == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY || is_self_signed) {
    why = "its authority is not in the trust store";
  }

  auto* const refusal = static_cast<std::string*>(SSL_get_app_data(session));
  if (refusal != nullptr)
    *refusal = fmt::format("the certificate of {} is refused: {:.300}",
                           truncated_name(subject_of(certificate), 200), why);
  return 0;
}

/// Lets OpenSSL work on the input. Returns: whether the handshake is complete. If it has failed,
/// `refusal` says why.
bool advance(SSL* session, std::string& refusal) {
  ERR_clear_error();
  SSL_set_app_data(session, &refusal);
  const int result = SSL_do_handshake(session);
  SSL_set_app_data(session, nullptr);
  if (result == 1 || SSL_get_error(session, result) == SSL_ERROR_WANT_READ) return result == 1;

  // OpenSSL reports the peer's alerts in a separate range of reason codes.
  const int alert = ERR_GET_REASON(ERR_peek_error()) - SSL_AD_REASON_OFFSET;
  const std::string reason = take_error_reason();
  if (refusal.empty())
    refusal =
        alert >= 0 && alert <= UINT8_MAX ? "the peer has refused this end: " + reason : reason;
  return false;
}

}  // namespace

Result<> TlsStream::begin_session() {
  const Settings& settings = material_->settings;
  session_ = SSL_new(material_->context.get());
  if (session_ == nullptr) return Error(Errc::internal, "OpenSSL: " + take_error_reason());

  BIO* const bio = wire_->make_bio();
  SSL_set_bio(session_, bio, bio);
  X509_VERIFY_PARAM* const rules = SSL_get0_param(session_);
  X509_VERIFY_PARAM_set_time(rules, to_unix_seconds(clock_.wall_now()));

  if (!server_) {
    SSL_set_accept_state(session_);
    const int demand =
        settings.client_auth == ClientAuth::required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0;
    if (settings.client_auth != ClientAuth::none)
      SSL_set_verify(session_, SSL_VERIFY_PEER | demand, note_refusal);
    return {};
  }

  SSL_set_connect_state(session_);
  SSL_set_verify(session_, SSL_VERIFY_PEER, note_refusal);

  // An empty name would turn the check off.
  bool is_named = !server_->empty();
  if (is_address(*server_)) {
    if (settings.verifies_host)
      is_named = X509_VERIFY_PARAM_set1_ip_asc(rules, server_->c_str()) == 1;
  } else {
    is_named = is_named && SSL_ctrl(session_, SSL_CTRL_SET_TLSEXT_HOSTNAME,
                                    TLSEXT_NAMETYPE_host_name, std::string(*server_).data()) == 1;
    if (settings.verifies_host)
      is_named =
          is_named && X509_VERIFY_PARAM_set1_host(rules, server_->data(), server_->size()) == 1;
  }
  if (!is_named)
    return Error(Errc::invalid_argument, fmt::format("'{}' is not the name of a host", *server_));
  return {};
}

Result<> TlsStream::exchange(Time deadline, const Charge& charge) {
  Duration& estimate = material_->flight_cost;
  // A flight that arrives in pieces is charged once.
  for (bool is_new_flight = true;;) {
    if (charge && is_new_flight) TRY(charge(std::max(estimate, flight_cost_min)));

    // The job borrows the session and the wire's buffers. No other fiber uses them before the
    // handshake has ended, and all earlier output has been sent.
    ENSURE(!wire_->is_sending());
    std::string refusal;
    Duration took{};
    const bool is_done = TRY(run_job(jobs_, flight_cost_min, [&]() -> Result<bool> {
      const Time begin = clock_.now();
      const bool has_finished = advance(session_, refusal);
      took = clock_.now() - begin;
      material_->library->leave_thread();
      return has_finished;
    }));
    // A server updates its moving average of the cost of one flight.
    if (!server_)
      estimate += (std::min(took, step_cost_max) - (is_new_flight ? estimate : Duration{})) / 8;
    is_new_flight = wire_->output_bytes() > 0;

    const Result<> sent = wire_->send(deadline);
    if (!refusal.empty()) return Error(Errc::invalid_argument, refusal);
    TRY(sent);
    TRY(wire_->wait_until_sent(deadline));
    if (is_done) return {};

    if (clock_.now() >= deadline) return Error(Errc::timed_out);
    if (!TRY(wire_->receive(flight_bytes, deadline))) {
      return Error(
          Errc::truncated,
          server_
              ? "the server has closed the connection during the TLS handshake; does it speak TLS?"
              : "the client has closed the connection; does it trust this certificate and its "
                "names?");
    }
  }
}

Result<> TlsStream::name_client() {
  const X509* const certificate = SSL_get0_peer_certificate(session_);
  if (certificate == nullptr) return {};
  const std::string subject = subject_of(*certificate);
  client_name_ = material_->rules.name_of(subject);
  if (client_name_) return {};
  return Error(Errc::invalid_argument, fmt::format("none of ssl.principal.mapping.rules matches {}",
                                                   truncated_name(subject, 200)));
}

Result<> TlsStream::check_client(const std::shared_ptr<const Material>& present) {
  if (!client_name_ || present == trusted_by_) return {};
  Certificates chain;
  chain.emplace_back(SSL_get1_peer_certificate(session_), X509_free);
  const STACK_OF(X509)* const others = SSL_get_peer_cert_chain(session_);
  for (int i = 0; i < sk_X509_num(others); ++i) {
    X509_up_ref(sk_X509_value(others, i));
    chain.emplace_back(sk_X509_value(others, i), X509_free);
  }

  // As in Kafka, a connection outlives the expiry of its certificate.
  const std::string why = why_distrusted(*present, chain, Role::client, std::nullopt);
  if (!why.empty()) {
    return Error(
        Errc::invalid_argument,
        fmt::format("the trust store has changed, and refuses the certificate of {:.200}: {}",
                    subject_of(*chain.front()), why));
  }
  trusted_by_ = present;
  return {};
}

Result<> TlsStream::establish(Time deadline, const Charge& charge) {
  if (!server_) {
    // No session is created until the client sends something.
    if (!TRY(wire_->receive(flight_bytes, deadline))) return Error(Errc::closed);
    // The first byte distinguishes TLS from plaintext: read as a frame length, the start of a
    // handshake would mean 369 MB.
    is_plaintext_ =
        wire_->input().front() != SSL3_RT_HANDSHAKE && material_->settings.allows_plaintext;
    if (!is_plaintext_ && wire_->input().front() != SSL3_RT_HANDSHAKE)
      return Error(Errc::invalid_argument,
                   "the client speaks plain text to a port that expects TLS");
  }

  if (!is_plaintext_) {
    TRY(begin_session());
    const Result<> exchanged = exchange(deadline, charge);
    if (!server_ && exchanged.error() == Errc::invalid_argument) {
      const Time end = std::min(deadline, after(clock_.now(), alert_linger));
      while (clock_.now() < end && wire_->discard_input(end)) {
      }
    }
    TRY(exchanged);
    if (!server_) TRY(name_client());
  }
  return {};
}

Result<> TlsStream::handshake(Time deadline, const Charge& charge) {
  const Result<> established = establish(deadline, charge);
  is_broken_ = !established;
  if (established) return {};

  Error error = established.error();
  if (error == Errc::timed_out && error.detail.empty())
    error.detail = "the TLS handshake takes too long";
  // A load balancer's health check just connects and disconnects.
  const bool is_probe =
      error == Errc::closed || (error == Errc::connection_reset && session_ == nullptr);
  if (!server_ && !is_probe && error != Errc::cancelled) {
    const std::string why = error.detail.empty() ? to_string(error) : error.detail;
    trace_.emit(handshake_failed, {{"peer", peer().host}, {"port", local().port}, {"why", why}});
  }
  return error;
}

}  // namespace faultline::tls
