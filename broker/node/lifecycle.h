// Lifecycle: manages a broker's membership in its cluster. The broker registers its incarnation,
// sends heartbeats, is fenced and unfenced, and leaves with a controlled shutdown.
//
//   registering   asks the controller for a broker epoch until it gets one
//   fenced        has an epoch; leads and replicates nothing until it has carried out the metadata
//                 up to its own registration
//   active        unfenced
//   leaving       has asked to leave: other brokers take its leaderships, then the controller lets
//                 it go
//
// A broker that closes a damaged log registers again, as a new incarnation of the same process.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "broker/config/listeners.h"
#include "broker/controller/requests.h"
#include "broker/controller/service/controller_channel.h"
#include "broker/metadata/features.h"
#include "broker/metadata/records.h"
#include "broker/protocol/messages/broker_heartbeat.h"
#include "broker/protocol/messages/broker_registration.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

/// The broker that registers.
struct BrokerIdentity {
  std::int32_t broker_id = -1;
  std::string cluster_id;
  Uuid directory_id;
  std::string rack;
  std::vector<metadata::FeatureRange> features = metadata::supported_features();
};

/// The data that a broker reports in its registration and its heartbeats.
struct BrokerReports {
  std::function<std::int64_t()> applied;  // Returns the number of applied metadata records.
  std::function<std::optional<Error>()> disk_failure;
  std::function<std::optional<controller::LogState>(const TopicIdPartition&)> log_state;
  /// Adds the logs that may lack acknowledged records to the request.
  std::function<void(protocol::BrokerRegistrationRequest&)> add_losses;
  std::function<bool()> must_register;  // True if there are more such logs than were reported.
  std::function<bool()> is_cordoned;    // True if no data directory takes new replicas.
};

struct HeartbeatTimes {
  Duration interval;  // The time from a response to the next heartbeat.
  Duration timeout;   // The timeout for a response, and for connecting to the controller.
};

class Lifecycle {
 public:
  Lifecycle(Env& env, control::ControllerChannel& channel, BrokerIdentity identity,
            BrokerReports reports, HeartbeatTimes times);

  /// Registers and sends heartbeats until cancelled. `on_epoch` is called with every new epoch of
  /// this incarnation, before the next request. `previous_epoch` is the epoch that a clean shutdown
  /// recorded, or no_broker_epoch. Suspends.
  /// Errors: invalid_argument (the cluster refuses this broker permanently); the disk's error, once
  /// the controller knows of the disk failure or could not be reached; cancelled.
  Result<> run(const std::vector<ListenerConfig>& listeners, metadata::BrokerEpoch previous_epoch,
               const std::function<void(metadata::BrokerEpoch)>& on_epoch);

  /// Call this when BrokerReports::applied has advanced. Sends a heartbeat at once if the
  /// controller is waiting for that progress to unfence this broker.
  void carried_out(std::int64_t applied);
  /// Call it when BrokerReports::disk_failure has an error, or must_register holds. The controller
  /// is told at once, so that other brokers soon become leaders.
  void report_failure() { hurry_.set(); }
  /// While this is set, the broker asks the controller to fence it, so that it leads nothing and
  /// clients are not sent to it.
  void stay_fenced(bool is_wanted) {
    if (std::exchange(stays_fenced_, is_wanted) != is_wanted) hurry_.set();
  }
  /// Like stay_fenced(), but asks `holds` before each heartbeat, once the broker has caught up.
  void stay_fenced_while(std::function<bool()> holds) { cannot_serve_ = std::move(holds); }
  /// Records the quorum's current term. The controller of a new term gets a heartbeat at once.
  void follow_term(raft::Term term);
  /// Asks to leave, and waits until the controller agrees, the deadline passes, or no controller
  /// has responded for `unheard`. Suspends.
  void leave(Time deadline, Duration unheard);

  metadata::BrokerEpoch epoch() const { return epoch_; }
  bool fenced() const { return fenced_; }
  /// Returns since when the controller cannot have fenced this broker, or nothing if it may be
  /// fenced now. Unlike fenced(), this is right directly after a pause of the process.
  std::optional<Time> in_session_since() const;
  /// Suspends until this incarnation has applied the metadata up to its first registration.
  /// Errors: timed_out, cancelled.
  Result<> wait_caught_up(Time deadline) { return has_caught_up_.wait(deadline); }
  /// Suspends until the controller has unfenced this incarnation. Errors: timed_out, cancelled.
  Result<> wait_active(Time deadline) { return active_.wait(deadline); }

 private:
  /// Returns whether the applied metadata include this incarnation's registration.
  bool caught_up(std::int64_t applied) const {
    return epoch_ != metadata::no_broker_epoch && applied > epoch_;
  }
  void begin_incarnation();
  Result<> register_broker(const std::vector<ListenerConfig>& listeners,
                           metadata::BrokerEpoch previous_epoch);
  Result<bool> heartbeat();
  Result<> wait_for_next(Duration pause);

  // These members never change.
  Env& env_;
  control::ControllerChannel& channel_;
  const BrokerIdentity identity_;
  const BrokerReports reports_;
  const HeartbeatTimes times_;
  // These members change, and exist only in memory.
  Uuid incarnation_;
  metadata::BrokerEpoch epoch_ = metadata::no_broker_epoch;
  raft::Term term_;
  bool fenced_ = true;
  bool stays_fenced_ = false;
  std::function<bool()> cannot_serve_ = [] { return false; };
  std::optional<Time> session_began_;
  Time session_renewed_{};  // When the last heartbeat was sent that got a response.
  bool leaving_ = false;
  Time heard_{};  // The time of the last response from a controller.
  /// The number of applied records that the last heartbeat reported.
  std::int64_t told_applied_ = 0;
  std::vector<TopicIdPartition> log_ends_wanted_;
  Event hurry_;  // This event is set when the next heartbeat must be sent at once.
  Event has_caught_up_;
  Event active_;
  Event may_go_;
};

}  // namespace faultline
