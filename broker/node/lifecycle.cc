#include "broker/node/lifecycle.h"

#include <algorithm>
#include <utility>

#include "broker/metadata/features.h"

namespace faultline {
namespace {

using metadata::BrokerEpoch;
using protocol::BrokerHeartbeatRequest;
using protocol::BrokerHeartbeatResponse;
using protocol::BrokerRegistrationRequest;
using protocol::BrokerRegistrationResponse;
using protocol::ErrorCode;

constexpr TracePoint registered{"broker.registered", TraceLevel::info};
constexpr TracePoint registration_refused{"broker.registration_refused", TraceLevel::warning};
constexpr TracePoint standing_changed{"broker.standing", TraceLevel::info};
constexpr TracePoint disk_failed_point{"broker.disk_failed", TraceLevel::error};

// The pause between registration attempts. An earlier incarnation may still have a session.
constexpr Duration registration_pause = 200ms;
// The pause between heartbeats while the broker waits to be unfenced or for permission to leave.
constexpr Duration eager_pause = 50ms;
// The broker tries for this long to report a failed disk to the controller, and then exits.
constexpr Duration resignation_timeout = 2s;

/// Returns whether the error is permanent, so that a retry cannot help.
bool is_final(ErrorCode code) {
  return code == ErrorCode::inconsistent_cluster_id || code == ErrorCode::invalid_registration ||
         code == ErrorCode::unsupported_version;
}

}  // namespace

Lifecycle::Lifecycle(Env& env, control::ControllerChannel& channel, BrokerIdentity identity,
                     BrokerReports reports, HeartbeatTimes times)
    : env_(env),
      channel_(channel),
      identity_(std::move(identity)),
      reports_(std::move(reports)),
      times_(times) {
  // Like a version 7 UUID, the id has a 48-bit time in milliseconds, followed by random bits.
  constexpr int random_bits = 16;
  RandomStream ids = env.random.stream("incarnation");
  const auto started = static_cast<std::uint64_t>(to_unix_ms(env.clock.wall_now()));
  const std::uint64_t high = started << random_bits | ids.next() >> (64 - random_bits);
  incarnation_ = Uuid::of(high, ids.next());
}

Result<> Lifecycle::run(const std::vector<ListenerConfig>& listeners, BrokerEpoch previous_epoch,
                        const std::function<void(BrokerEpoch)>& on_epoch) {
  for (;;) {
    TRY(register_broker(listeners, previous_epoch));
    // A process that registers again has not lost any data from the page cache.
    previous_epoch = epoch_;
    on_epoch(epoch_);
    if (caught_up(reports_.applied())) has_caught_up_.set();
    while (TRY(heartbeat())) {
    }
    // An operator has unregistered this broker, or the broker has damage to report.
    begin_incarnation();
  }
}

// Increments the incarnation id by one. The next process's id will still be greater, because it
// begins with a later time.
void Lifecycle::begin_incarnation() {
  for (auto byte = incarnation_.bytes.rbegin(); byte != incarnation_.bytes.rend() && ++*byte == 0;
       ++byte) {
  }
  fenced_ = true;
  session_began_.reset();
  active_.reset();
}

Result<> Lifecycle::register_broker(const std::vector<ListenerConfig>& listeners,
                                    BrokerEpoch previous_epoch) {
  BrokerRegistrationRequest request;
  request.broker_id = identity_.broker_id;
  request.cluster_id = identity_.cluster_id;
  request.incarnation_id = incarnation_;
  for (const ListenerConfig& listener : listeners) {
    request.listeners.push_back({.name = listener.name,
                                 .host = listener.advertised.host,
                                 .port = listener.advertised.port});
  }
  if (!identity_.rack.empty()) request.rack = identity_.rack;
  for (const metadata::FeatureRange& feature : identity_.features)
    request.features.push_back({.name = std::string(feature.name),
                                .min_supported_version = feature.min,
                                .max_supported_version = feature.max});
  request.log_dirs = {identity_.directory_id};
  request.previous_broker_epoch = previous_epoch;
  reports_.add_losses(request);

  for (;;) {
    const Result<BrokerRegistrationResponse> response =
        channel_.call(request, after(env_.clock.now(), times_.timeout));
    if (response && response->error_code == ErrorCode::none) {
      epoch_ = response->broker_epoch;
      env_.trace.emit(registered, {{"epoch", epoch_}});
      return {};
    }
    if (response) {
      const std::string_view why = protocol::to_string(response->error_code);
      env_.trace.emit(registration_refused, {{"error", why}});
      if (is_final(response->error_code))
        return Error(Errc::invalid_argument,
                     "the cluster refuses this broker: " + std::string(why));
    } else if (response.error() == Errc::cancelled) {
      return response.error();
    }
    TRY(sleep_until(after(env_.clock.now(), registration_pause)));
  }
}

/// Sends one heartbeat and waits until the next is due. Returns false if the broker has to register
/// again.
Result<bool> Lifecycle::heartbeat() {
  const std::optional<Error> failure = reports_.disk_failure();
  if (reports_.must_register() && !failure && !leaving_) return false;

  BrokerHeartbeatRequest request;
  request.broker_id = identity_.broker_id;
  request.broker_epoch = epoch_;
  told_applied_ = reports_.applied();
  request.current_metadata_offset = told_applied_;
  const bool cannot_serve = caught_up(told_applied_) && cannot_serve_();
  request.want_fence = failure.has_value() || stays_fenced_ || cannot_serve;
  request.want_shut_down = leaving_ && !failure;
  request.is_cordoned = reports_.is_cordoned();
  for (const TopicIdPartition& wanted : log_ends_wanted_) {
    const controller::LogState log =
        reports_.log_state(wanted).value_or(controller::LogState{controller::no_log});
    const controller::LogEnd former = log.former_end.value_or(controller::no_log);
    request.log_ends.push_back({.topic_id = wanted.topic_id,
                                .partition = wanted.partition,
                                .leader_epoch = log.end.leader_epoch,
                                .end_offset = log.end.offset,
                                .torn = log.torn,
                                .former_leader_epoch = former.leader_epoch,
                                .former_end_offset = former.offset});
  }

  const Time sent = env_.clock.now();
  const Time deadline = after(sent, failure ? resignation_timeout : times_.timeout);
  const Result<BrokerHeartbeatResponse> response = channel_.call(request, deadline);
  if (failure) {
    env_.trace.emit(disk_failed_point,
                    {{"told", response && response->error_code == ErrorCode::none}});
    return *failure;
  }

  if (!response) {
    if (response.error() == Errc::cancelled) return response.error();
    TRY(wait_for_next(eager_pause));
    return true;
  }
  if (response->error_code == ErrorCode::stale_broker_epoch ||
      response->error_code == ErrorCode::broker_id_not_registered)
    return false;
  if (response->error_code != ErrorCode::none) {
    TRY(wait_for_next(eager_pause));
    return true;
  }

  heard_ = env_.clock.now();
  session_began_ = in_session_since().value_or(heard_);
  if (response->is_fenced) session_began_.reset();
  session_renewed_ = sent;
  if (fenced_ != response->is_fenced) {
    fenced_ = response->is_fenced;
    env_.trace.emit(standing_changed, {{"fenced", fenced_}});
  }
  fenced_ ? active_.reset() : active_.set();
  if (leaving_ && response->should_shut_down) may_go_.set();

  log_ends_wanted_.clear();
  for (const auto& wanted : response->log_ends_wanted)
    log_ends_wanted_.push_back({wanted.topic_id, wanted.partition});
  // The controller may go on asking for the end of a log that this broker does not have, or cannot
  // open.
  const bool can_report_log_end = std::ranges::any_of(log_ends_wanted_, [&](const auto& name) {
    const std::optional<controller::LogState> log = reports_.log_state(name);
    return log && !log->former_end;
  });

  const bool awaits_unfencing = fenced_ && !stays_fenced_ && !cannot_serve;
  const bool eager = awaits_unfencing || can_report_log_end || (leaving_ && !may_go_.is_set());
  TRY(wait_for_next(eager ? std::min(eager_pause, times_.interval) : times_.interval));
  return true;
}

// A session lasts longer than one interval and one timeout, which is half of a session.
std::optional<Time> Lifecycle::in_session_since() const {
  const bool may_have_expired =
      env_.clock.now() >= after(session_renewed_, times_.interval + times_.timeout);
  return may_have_expired ? std::nullopt : session_began_;
}

void Lifecycle::carried_out(std::int64_t applied) {
  if (!caught_up(applied)) return;
  has_caught_up_.set();
  if (fenced_ && !caught_up(told_applied_)) hurry_.set();
}

void Lifecycle::follow_term(raft::Term term) {
  if (std::exchange(term_, term) != term) hurry_.set();
}

/// Waits until the next heartbeat is due. Calls to a controller in the same process do not suspend,
/// so this wait may be the only point that notices a cancellation. Errors: cancelled.
Result<> Lifecycle::wait_for_next(Duration pause) {
  const Result<> hurried = hurry_.wait(after(env_.clock.now(), pause));
  hurry_.reset();
  if (!hurried && !(hurried.error() == Errc::timed_out)) return hurried.error();
  return {};
}

// If no controller responds, the broker leaves anyway. Other brokers take over its leaderships when
// its session expires.
void Lifecycle::leave(Time deadline, Duration unheard) {
  leaving_ = true;
  heard_ = env_.clock.now();
  hurry_.set();
  while (!may_go_.is_set()) {
    const Time give_up = std::min(deadline, after(heard_, unheard));
    if (env_.clock.now() >= give_up) return;
    const Result<> told = may_go_.wait(give_up);
    if (!told && told.error() != Errc::timed_out) return;
  }
}

}  // namespace faultline
