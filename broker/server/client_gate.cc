#include "broker/server/client_gate.h"

#include "broker/catalog/bugs.h"
#include "broker/node/broker.h"
#include "broker/protocol/messages/update_features.h"
#include "broker/server/history_check.h"

namespace faultline {
namespace {

// After this time, a client should try another node.
constexpr Duration credentials_timeout = 1s;
// While no controller responds, only one login in this time waits for it.
constexpr Duration unanswered_pause = 4s;
// A listener that defers its handshakes notices within this time that it was stopped.
constexpr Duration deferral_step = 100ms;

Result<> caught_up_or_why(const Result<>& waited) {
  if (waited.error() != Errc::timed_out) return waited;
  return Error(Errc::timed_out, "this node has not caught up with the metadata yet");
}

}  // namespace

bool ClientGate::has_other_history() const { return !broker_.quorum().history_conflict().empty(); }

Result<bool> ClientGate::defers_handshakes(const std::string& listener) {
  if (!broker_.tls().asks_for_certificates(listener) || has_other_history()) return false;
  if (bug(bugs::kafka_13649)) return false;  // The second part of the known bug.
  const Result<> caught_up = broker_.wait_caught_up(after(env_.clock.now(), deferral_step));
  if (caught_up.error() == Errc::timed_out) return true;
  TRY(caught_up);
  broker_.tls().follow_metadata();
  return false;
}

/// Returns the time before which a response of the controller says nothing about the present.
Time ClientGate::outdated_before() const {
  const Time now = env_.clock.now();
  if (!broker_.config().has_broker_role()) return now;
  return broker_.lifecycle().in_session_since().value_or(now);
}

/// Leaves `confirmed_at_` unchanged if no controller responds. Errors: cancelled.
Result<> ClientGate::ask_controller() {
  // This request changes nothing. Like every such request, it gets its response when a majority
  // has confirmed the controller, and that response has the position of the metadata.
  protocol::UpdateFeaturesRequest request;
  request.validate_only = true;

  const Time began = env_.clock.now();
  const Result<protocol::UpdateFeaturesResponse> response =
      broker_.controller().call(request, after(began, credentials_timeout));
  if (response.error() == Errc::cancelled) return response.error();
  if (response && response->metadata_applied >= 0) {
    confirmed_at_ = began;
    committed_ = response->metadata_applied;
  } else if (confirmed_at_ || broker_.config().has_broker_role()) {
    next_attempt_ = after(env_.clock.now(), unanswered_pause);
  }
  return {};
}

Result<> ClientGate::wait_for_credentials() {
  if (broker_.quorum().is_left_out()) return left_out_error();
  // Known bug: a starting broker checks logins against the metadata that it has.
  if (bug(bugs::kafka_13649)) return {};
  const auto deadline = [this] { return after(env_.clock.now(), credentials_timeout); };
  // A broker's registration shows it how far the metadata reached at its start.
  const bool registers = broker_.config().has_broker_role();
  if (registers) TRY(caught_up_or_why(broker_.wait_caught_up(deadline())));

  const Time needed = outdated_before();
  if (confirmed_at_ < needed) {
    const Result<Mutex::Guard> guard = asking_.lock(after(deadline(), credentials_timeout));
    if (!guard) return caught_up_or_why(guard.error());
    if (confirmed_at_ < needed && env_.clock.now() >= next_attempt_) TRY(ask_controller());
  }

  const bool is_cut_off = broker_.quorum().time_without_leader_of_others() > Duration();
  const bool has_caught_up_once = registers || confirmed_at_;
  if (confirmed_at_ < needed && (is_cut_off || !has_caught_up_once))
    return caught_up_or_why(Error(Errc::timed_out));
  return caught_up_or_why(broker_.metadata().wait_applied(committed_, deadline()));
}

Result<> ClientGate::check_certificate(const std::string& listener, tls::TlsStream& stream) {
  return broker_.tls().check_client(listener, stream);
}

}  // namespace faultline
