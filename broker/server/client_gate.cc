#include "broker/server/client_gate.h"

#include "broker/catalog/bugs.h"
#include "broker/node/broker.h"
#include "broker/protocol/messages/update_features.h"
#include "broker/server/history_check.h"
#include "quorum/node/reporter.h"

namespace faultline {
namespace {

// After this time, a client should try another node.
constexpr Duration credentials_timeout = 1s;
// While the quorum has no leader, only one login in this time waits for one.
constexpr Duration unanswered_pause = 4s;
constexpr Duration controller_retry_pause = 20ms;
// A listener that defers its handshakes notices within this time that it was stopped.
constexpr Duration deferral_step = 100ms;

/// A cluster with slow links has a longer session. A heartbeat gets half of it too.
Duration confirmation_timeout(const BrokerConfig& config) {
  return std::max<Duration>(credentials_timeout,
                            std::chrono::milliseconds(config.broker_session_timeout_ms) / 2);
}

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
  const Duration timeout = confirmation_timeout(broker_.config());
  request.timeout_ms = static_cast<std::int32_t>(std::min<std::int64_t>(timeout / 1ms, INT32_MAX));

  const Time began = env_.clock.now();
  const Time deadline = after(began, timeout);
  // The channel does not repeat this request after a broken connection or an election.
  while (env_.clock.now() < deadline) {
    const Result<protocol::UpdateFeaturesResponse> response =
        broker_.controller().call(request, deadline);
    if (response && response->metadata_applied >= 0) {
      confirmed_at_ = began;
      committed_ = response->metadata_applied;
      return {};
    }
    TRY(sleep_until(after(env_.clock.now(), controller_retry_pause)));
  }
  next_attempt_ = after(env_.clock.now(), unanswered_pause);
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

  const auto may_go_on_unconfirmed = [&, &node = broker_.quorum()] {
    const bool has_caught_up_once = registers || confirmed_at_;
    const bool knows_of_leader = quorum::live_leader(node.core(), env_.clock.now()) ||
                                 node.time_without_leader_of_others() > Duration();
    return has_caught_up_once && !knows_of_leader;
  };

  const Time needed = outdated_before();
  if (confirmed_at_ < needed) {
    const Result<Mutex::Guard> guard =
        asking_.lock(after(deadline(), confirmation_timeout(broker_.config())));
    if (!guard) return caught_up_or_why(guard.error());
    const bool has_just_failed = env_.clock.now() < next_attempt_ && may_go_on_unconfirmed();
    if (confirmed_at_ < needed && !has_just_failed) TRY(ask_controller());
  }

  if (confirmed_at_ < needed && !may_go_on_unconfirmed())
    return caught_up_or_why(Error(Errc::timed_out));
  return caught_up_or_why(broker_.metadata().wait_applied(committed_, deadline()));
}

Result<> ClientGate::check_certificate(const std::string& listener, tls::TlsStream& stream) {
  return broker_.tls().check_client(listener, stream);
}

}  // namespace faultline
