// Controller: makes the decisions about brokers, topics, leaders and in-sync replicas. It is a pure
// state machine on the quorum's log. Its inputs are requests and the time, and its outputs are
// records.
//
// The leader of the quorum is the active controller. It checks each request against a metadata
// image that includes all earlier decisions, committed or not, so it need not wait for commits. A
// new decision is applied to that image at once, and is queued for take_records(). The calling code
// (the driver) has three duties:
//
// 1. It calls one of the functions below and then take_records(). It proposes the records as *one*
// entry of the quorum's log before any other call that changes the controller.
// 2. It responds to the request when that entry is committed and applied. If the proposal is lost,
// the requester does not know the outcome.
// 3. When it loses leadership, it calls resign(), which discards all uncommitted decisions. When it
// has won leadership and applied the new term's entry, it calls lead() with the committed image.
//
// A function that returns an error has decided nothing. The error codes are the same as in Kafka's
// controller. A request that would make the metadata or one entry too large is refused with
// POLICY_VIOLATION (footprint.h, request_limits.cc).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "broker/controller/election.h"
#include "broker/controller/footprint.h"
#include "broker/controller/requests.h"
#include "broker/controller/sessions.h"
#include "broker/controller/users.h"
#include "broker/metadata/features.h"
#include "broker/metadata/image.h"
#include "broker/protocol/outcome.h"

namespace faultline::controller {

/// The replication factor that -1 stands for, if the cluster has enough brokers.
inline constexpr std::int32_t usual_replication = 3;

struct ControllerConfig {
  std::string cluster_id;
  Duration session_timeout{9s};            // A broker is fenced this long after its last heartbeat.
  Duration leader_balance_interval{300s};  // leader.imbalance.check.interval.seconds
  bool leader_balance = true;              // auto.leader.rebalance.enable
  std::int32_t default_partitions = 1;     // num.partitions
  /// The value of default.replication.factor. With -1, the factor depends on the number of brokers.
  std::int32_t default_replication = -1;
  /// The factors that the coordinators' topics grow to (internal_replicas.h). With -1, that is
  /// `usual_replication`, or `default_replication` if it is more.
  std::int32_t offsets_replication = 1;
  std::int32_t transactions_replication = 1;
  /// Whether this node is a cluster by itself, in which one replica is not an operator's choice.
  bool is_alone = false;
  std::int32_t default_min_insync_replicas = 1;
  bool default_unclean_election = false;
  std::int64_t default_flush_messages = 1;
  // See OwnFeatures in broker/config/broker_config.h.
  bool fast_failover = true;
  bool eligible_leaders = true;
  bool compares_logs = true;
  std::int32_t producer_id_block = 1000;
  Uuid producer_id_secret;  // This becomes the cluster's secret if the cluster has none yet.
  MetadataLimits limits;
  /// The features of this program. A new cluster begins with all of them at their highest levels.
  std::vector<metadata::FeatureRange> features = metadata::supported_features();
  /// The initial users of a new cluster (KIP-900).
  std::vector<metadata::ScramRecord> first_users;
  /// Validates a resource's complete settings as they would be after a change. Errors:
  /// INVALID_CONFIG.
  std::function<Outcome<>(metadata::ConfigScope, const metadata::ConfigValues&)> check_config;
  /// Checks that a setting exists. Used when a setting is reset to its default, since its name may
  /// be misspelt. Errors: INVALID_CONFIG.
  std::function<Outcome<>(metadata::ConfigScope, std::string_view)> check_config_key;
  /// Called between the parts of a decision, which may concern thousands of partitions. The driver
  /// may suspend here, if it calls only const functions of the controller meanwhile.
  std::function<void()> pause = [] {};
};

class Controller {
 public:
  /// `random` is used to place replicas and to generate topic ids.
  Controller(ControllerConfig config, RandomStream random);

  // --- role ---

  /// Becomes the active controller, starting from the committed image. Every unfenced broker gets a
  /// full session. The exception is the broker in the previous controller's process, whose session
  /// counts from the last contact with that controller. In a new cluster this also sets the feature
  /// levels and the cluster-wide min.insync.replicas.
  void lead(Time now, ClusterImage committed, std::optional<LastController> last = std::nullopt);
  void resign();
  bool leading() const { return leading_; }
  /// Returns the image of all decisions so far. Requires: leading().
  const ClusterImage& image() const { return image_; }
  /// Returns the records of the decisions since the last call, in order. Requires: leading().
  std::vector<metadata::Record> take_records() {
    effort_ = 0;
    decided_bytes_ = 0;
    return std::exchange(decided_, {});
  }

  // --- brokers (registration.cc, liveness.cc) ---

  /// Errors: INCONSISTENT_CLUSTER_ID, INVALID_REGISTRATION, UNSUPPORTED_VERSION (the broker does
  /// not support an enabled feature), DUPLICATE_BROKER_REGISTRATION (another live process has this
  /// broker id).
  Outcome<BrokerEpoch> register_broker(Time now, const Registration& request);
  /// Errors: BROKER_ID_NOT_REGISTERED; INVALID_REQUEST (the broker is not fenced).
  Outcome<> unregister_broker(BrokerId broker);
  /// Errors: STALE_BROKER_EPOCH.
  Outcome<HeartbeatResult> heartbeat(Time now, const Heartbeat& request);
  /// Errors: STALE_BROKER_EPOCH, UNKNOWN_TOPIC_ID.
  Outcome<> report_log_end(const LogEndReport& report);
  /// Ends the broker's session at once, because its process has exited. Does nothing if the broker
  /// has registered again since `epoch`.
  void departed(BrokerId broker, BrokerEpoch epoch);
  /// Fences brokers whose session has ended, gives internal topics their missing replicas, and
  /// gives preferred leaders their partitions back.
  /// Call it at next_deadline(). If the call comes much later, this process has been paused, and
  /// the brokers' heartbeats are still waiting to be read.
  /// Returns: the brokers whose sessions have expired.
  std::vector<BrokerId> tick(Time now);
  Time next_deadline() const;

  // --- topics (topics.cc, configs.cc) ---

  /// Errors: INVALID_TOPIC_EXCEPTION, TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS,
  /// INVALID_REPLICATION_FACTOR, INVALID_REPLICA_ASSIGNMENT, INVALID_CONFIG.
  Outcome<CreatedTopic> create_topic(const NewTopic& topic, bool validate_only);
  /// Errors: UNKNOWN_TOPIC_ID.
  Outcome<> delete_topic(const Uuid& topic);
  /// `count` is the new total number of partitions.
  /// Errors: UNKNOWN_TOPIC_OR_PARTITION, INVALID_PARTITIONS, INVALID_REPLICA_ASSIGNMENT,
  /// INVALID_REPLICATION_FACTOR.
  Outcome<> create_partitions(std::string_view topic, std::int32_t count,
                              const std::vector<std::vector<BrokerId>>& assignment,
                              bool validate_only);
  /// Errors: UNKNOWN_TOPIC_OR_PARTITION, BROKER_ID_NOT_REGISTERED, INVALID_CONFIG (also for
  /// removing a required cluster-wide setting, or overriding it for a single broker).
  Outcome<> alter_config(metadata::ConfigScope scope, const std::string& name,
                         const std::vector<ConfigEdit>& edits, bool validate_only);

  // --- leaders and replicas (alter_partition.cc, reassignment.cc) ---

  /// Errors, in the order of the checks: STALE_BROKER_EPOCH, UNKNOWN_TOPIC_ID, NOT_CONTROLLER (the
  /// leader knows of later epochs, so this controller is out of date), FENCED_LEADER_EPOCH,
  /// INVALID_REQUEST (not the leader), INVALID_UPDATE_VERSION, INVALID_REQUEST (an invalid ISR),
  /// INELIGIBLE_REPLICA (KIP-841, KIP-903).
  Outcome<PartitionRecord> alter_partition(const AlterPartition& request);
  /// Returns the currently configured value. A leader may still use an older value. Requires: the
  /// topic exists.
  std::int32_t min_insync_replicas(const Uuid& topic) const;
  /// Errors: UNKNOWN_TOPIC_OR_PARTITION, ELECTION_NOT_NEEDED, PREFERRED_LEADER_NOT_AVAILABLE,
  /// ELIGIBLE_LEADERS_NOT_AVAILABLE.
  Outcome<> elect_leader(const TopicIdPartition& partition, Election election);
  /// Reassigns the partition to `replicas`, or cancels its reassignment if `replicas` is absent.
  /// Errors: UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICA_ASSIGNMENT, NO_REASSIGNMENT_IN_PROGRESS.
  Outcome<> reassign(const TopicIdPartition& partition,
                     const std::optional<std::vector<BrokerId>>& replicas);

  // --- users (users.cc) ---

  /// Applies all changes to one user's credentials, or none.
  /// Errors: UNSUPPORTED_VERSION (an older broker is registered), UNACCEPTABLE_CREDENTIAL,
  /// UNSUPPORTED_SASL_MECHANISM, DUPLICATE_RESOURCE (a credential is changed twice),
  /// RESOURCE_NOT_FOUND (the credential to delete does not exist), POLICY_VIOLATION.
  Outcome<> alter_user(const std::vector<CredentialChange>& changes);

  // --- ACLs (acls.cc) ---

  /// Creating an existing ACL is not an error. Errors: INVALID_REQUEST; UNSUPPORTED_VERSION
  /// (metadata.version is too low).
  Outcome<> create_acl(const acl::Binding& binding);
  /// Returns the ACLs that each filter matched before this call. A filter can fail with
  /// INVALID_REQUEST.
  std::vector<Outcome<std::vector<acl::Binding>>> delete_acls(
      const std::vector<acl::Filter>& filters);

  // --- the rest (configs.cc, features.cc) ---

  /// Errors: STALE_BROKER_EPOCH.
  Outcome<ProducerIdBlock> allocate_producer_ids(BrokerId broker, BrokerEpoch epoch);
  /// Applies all updates or none.
  /// Errors: INVALID_UPDATE_VERSION (a feature is unknown, a broker does not support it, or its
  /// level would change in the wrong direction); INVALID_REQUEST (a feature is listed twice).
  Outcome<> update_features(const std::vector<FeatureUpdate>& updates, bool validate_only);

  // --- client quotas (client_quotas.cc) ---

  /// Applies all changes or none. Requires: the changes come from quota::parse_changes().
  /// Errors: UNSUPPORTED_VERSION (metadata.version is too low).
  Outcome<> alter_client_quotas(std::vector<metadata::ClientQuotaRecord> changes,
                                bool validate_only);

 private:
  /// Applies `record` to the image and queues it for take_records().
  void decide(metadata::Record record);
  void track_leaders(const metadata::Record& record);
  ElectionRules rules_of(const PartitionRecord& partition) const;
  std::int64_t flush_messages(const Uuid& topic, BrokerId broker) const;
  /// Records `change` as a decision, unless it leaves the partition as it is.
  void change(const PartitionRecord& partition, const PartitionChange& change);
  /// Defined in partition_changes.h.
  template <class Concerned, class MakeChange>
  void change_partitions(Concerned&& concerned, MakeChange&& make_change);
  Outcome<const metadata::BrokerRecord*> current_broker(BrokerId broker, BrokerEpoch epoch) const;

  // registration.cc, liveness.cc
  bool may_have_lost_data(const Registration& request, const metadata::BrokerRecord& before,
                          const PartitionRecord& partition) const;
  void notice_time(Time now);
  void end_session(BrokerId id);
  std::optional<LogState> reported_state(const TopicIdPartition& partition, BrokerId broker) const;
  BrokerId longest_log(const TopicIdPartition& partition,
                       const std::vector<BrokerId>& candidates) const;
  void fence(metadata::BrokerRecord broker);
  void unfence(metadata::BrokerRecord broker);
  void begin_shut_down(metadata::BrokerRecord broker);
  bool may_shut_down(BrokerId broker);
  std::vector<TopicIdPartition> log_ends_wanted(BrokerId broker) const;
  void balance_leaders();

  // request_limits.cc
  /// Charges `effort` to the current request. Call it before doing the work. Errors:
  /// POLICY_VIOLATION.
  Outcome<> spend(std::size_t effort);
  /// Validates `wanted`, which is the result of applying `edits` to `before`. Errors:
  /// INVALID_CONFIG.
  Outcome<> check_settings(metadata::ConfigScope scope, const std::vector<ConfigEdit>& edits,
                           const metadata::ConfigValues& before,
                           const metadata::ConfigValues& wanted);

  // topics.cc
  /// `replication`: how many replicas each partition is to have.
  std::set<BrokerId> cordoned_brokers() const;
  Outcome<> check_not_cordoned(const std::vector<BrokerId>& new_replicas) const;
  Outcome<> check_assignment(const std::vector<std::vector<BrokerId>>& assignment,
                             std::size_t replication) const;
  Outcome<std::vector<std::vector<BrokerId>>> replicas_of_new(const NewTopic& topic);
  void add_partition(const Uuid& topic, std::int32_t index, const std::vector<BrokerId>& replicas);
  Uuid new_topic_id();

  // configs.cc
  void begin_shared_settings();
  void begin_producer_ids();
  void follow_settings(const Uuid& topic, std::int32_t minimum_before);

  // features.cc
  void begin_features();
  void finish_upgrade();
  bool serves_coordinators(std::string_view topic) const;
  Outcome<> keep_compacted(std::string_view topic, metadata::ConfigValues& values) const;
  Outcome<> check_level(const FeatureUpdate& update) const;

  // reassignment.cc
  Outcome<> move_replicas(const PartitionRecord& partition, const std::vector<BrokerId>& wanted);

  // internal_replicas.cc
  /// Returns the factor that `topic` grows to, which is 0 unless it is a coordinator's topic.
  std::size_t internal_replication(std::string_view topic) const;
  void set_pinned(const TopicIdPartition& id, bool pinned);
  void grow_internal_topics();

  // alter_partition.cc
  Outcome<std::vector<BrokerId>> eligible_isr(const AlterPartition& request,
                                              const PartitionRecord& partition) const;

  // These members never change.
  const ControllerConfig config_;

  // These members are used while this controller leads.
  RandomStream random_;
  bool leading_ = false;
  ClusterImage image_;
  std::vector<metadata::Record> decided_;
  std::int64_t decided_bytes_ = 0;
  std::size_t effort_ = 0;                 // The effort spent since the last take_records().
  Footprint footprint_;                    // The footprint of image_.
  std::set<TopicIdPartition> leaderless_;  // The partitions of image_ without a leader.
  Sessions sessions_;
  std::set<BrokerId> reported_cordoned_;  // The brokers whose last heartbeat had `is_cordoned`.
  Time noticed_{};                        // The time of the driver's last call.
  std::map<BrokerId, std::int64_t>
      shut_downs_;  // A departing broker may stop once all brokers have applied this position.
  std::map<TopicIdPartition, std::map<BrokerId, std::pair<BrokerEpoch, LogState>>> log_ends_;
  Time next_balance_ = no_deadline;
};

}  // namespace faultline::controller
