// Admin: changes and describes topics, partitions, configurations, offsets and the cluster.
//
// Each call finds the right broker (the controller, a leader, a specific broker, or any broker) and
// retries after transient errors until its deadline. If a response is lost, the change may have
// been applied anyway. The retry can then fail, for example with TOPIC_ALREADY_EXISTS, so the
// `definite` flag of such an error is false.
//
// Every call suspends until its response arrives or its deadline has passed. Errors: the broker's
// error code; a transport error; cancelled.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/client/cluster.h"
#include "broker/client/offsets.h"
#include "broker/protocol/messages/describe_log_dirs.h"
#include "broker/protocol/messages/describe_quorum.h"
#include "broker/protocol/messages/elect_leaders.h"
#include "broker/protocol/messages/update_features.h"
#include "broker/security/acl/binding.h"

namespace faultline::client {

struct NewTopic {
  std::string name;
  std::int32_t partitions = -1;  // The value -1 selects the broker's num.partitions.
  /// The value -1 selects the broker's default.replication.factor.
  std::int16_t replication_factor = -1;
  std::map<std::string, std::string> configs;
};

/// The kinds of resource that have a configuration. The values are those of the wire protocol.
enum class ResourceType : std::int8_t { topic = 2, broker = 4, broker_logger = 8, group = 32 };

struct ConfigResource {
  ResourceType type = ResourceType::topic;
  std::string name;  // A topic name, a group id, or a broker id in decimal digits.

  auto operator<=>(const ConfigResource&) const = default;
};

struct ConfigEntry {
  std::string name;
  std::optional<std::string> value;
  bool read_only = false;
  bool sensitive = false;
  bool is_default = false;
};

struct ConfigChange {
  enum class Operation : std::int8_t { set = 0, remove = 1, append = 2, subtract = 3 };
  Operation operation = Operation::set;
  std::string name;
  std::optional<std::string> value;  // The `remove` operation has no value.
};

struct BrokerDescription {
  Endpoint endpoint;
  std::optional<std::string> rack;
  bool is_fenced = false;  // Whether the broker's session has ended while it is still registered.
};

struct ClusterDescription {
  std::string cluster_id;
  std::int32_t controller = -1;
  std::map<std::int32_t, BrokerDescription> brokers;
};

struct ReplicaSize {
  TopicPartition partition;
  std::int64_t bytes = 0;
  std::int64_t offset_lag = 0;
  protocol::ReplicaCompaction compaction{};
  /// The value is -1 if no offset is unrepaired or the broker does not report this field.
  std::int64_t unrepaired_offset = -1;
};

struct LogDirDescription {
  std::string path;
  protocol::ErrorCode error = protocol::ErrorCode::none;
  std::int64_t total_bytes = -1;   // The value is -1 if the broker does not report it.
  std::int64_t usable_bytes = -1;  // The value is -1 if the broker does not report it.
  std::vector<ReplicaSize> replicas;
};

/// A broker's response to DescribeLogDirs. Apache Kafka reports only the directories.
struct BrokerStatus {
  std::vector<LogDirDescription> directories;
  std::vector<std::string> full_directories;  // The paths of the directories that refuse writes.
  bool is_quorum_port_open = false;
  std::vector<protocol::FullLimit> full_limits{};
  std::vector<protocol::Strays> strays{};
  std::vector<protocol::StoppedQueue> stopped_queues{};
  std::vector<protocol::UncleanElection> unclean_elections{};
};

/// A partition's metadata, plus the replicas that may lead it when its in-sync set is empty
/// (KIP-966).
struct PartitionDescription {
  protocol::ErrorCode error = protocol::ErrorCode::none;
  std::int32_t leader = -1;
  std::int32_t leader_epoch = -1;
  std::vector<std::int32_t> replicas;
  std::vector<std::int32_t> isr;
  std::vector<std::int32_t> eligible_leaders;
  std::vector<std::int32_t> last_known_eligible_leaders;
  std::vector<std::int32_t> offline;
};

struct TopicDescription {
  protocol::ErrorCode error = protocol::ErrorCode::none;
  Uuid id;
  bool is_internal = false;
  std::map<std::int32_t, PartitionDescription> partitions;
};

/// The current metadata and offset bounds of a topic.
struct TopicState {
  struct Bounds {
    std::int64_t start = -1;
    std::int64_t end = -1;
  };
  TopicMetadata metadata;
  /// The offset bounds of each partition whose leader has responded.
  std::map<std::int32_t, Bounds> offsets;
};

/// The outcome for each partition of a request.
using PartitionOutcomes = std::map<TopicPartition, ClientResult<>>;

struct Reassignment {
  /// All replicas, including those that are being added or removed.
  std::vector<std::int32_t> replicas;
  std::vector<std::int32_t> adding;
  std::vector<std::int32_t> removing;
};

struct QuorumReplica {
  std::int32_t id = -1;
  Uuid directory;
  std::int64_t log_end_offset = -1;     // The value is -1 if the offset is unknown.
  std::int64_t last_fetch_ms = -1;      // The Unix time by the leader's clock, or -1 if unknown.
  std::int64_t last_caught_up_ms = -1;  // The Unix time by the leader's clock, or -1 if unknown.
};

struct QuorumDescription {
  std::int32_t leader = -1;
  std::int32_t leader_epoch = -1;
  std::int64_t high_watermark = -1;
  std::vector<QuorumReplica> voters;
  std::vector<QuorumReplica> observers;
  std::map<std::int32_t, Endpoint> endpoints;  // The endpoints of the voters.
  /// The nodes that have presented a different history to the leader. Apache Kafka never reports
  /// such nodes.
  std::vector<std::int32_t> other_history{};
  /// Observers that are configured as controllers. Apache Kafka reports none.
  std::vector<std::int32_t> non_voting_controllers{};
  /// What the leader knows against stopping another node. Apache Kafka reports nothing here.
  std::vector<protocol::DescribeQuorumResponse::Problem> problems{};
  /// Settings that differ from the voters, but do not stand against stopping another node.
  std::vector<protocol::DescribeQuorumResponse::Problem> differences{};
  /// The nodes that the leader has just heard from. Apache Kafka and older versions report none.
  std::vector<std::int32_t> running_nodes{};
};

struct QuorumVoter {
  std::int32_t id = -1;
  Uuid directory;
  Endpoint endpoint;     // The voter's controller listener.
  bool is_move = false;  // If true, the node is a voter already, and gets this listener.
};

struct FeatureChange {
  std::int16_t level = 0;  // Level 0 disables the feature.
  protocol::FeatureUpgradeType type = protocol::FeatureUpgradeType::upgrade;
};

class Admin {
 public:
  /// Requires: config.validate() succeeds, and `env` outlives this object.
  Admin(const Env& env, ClusterConfig config, std::string_view name = "admin")
      : cluster_(env, std::move(config), name) {}

  /// GroupAdmin and TransactionAdmin use this to share the connections.
  Cluster& cluster() { return cluster_; }

  // Topics (admin_topics.cc).

  ClientResult<> create_topic(const NewTopic& topic, Time deadline, bool validate_only = false);
  /// Creates them with one request. Errors: that of the first topic that has failed; the others may
  /// exist then.
  ClientResult<> create_topics(const std::vector<NewTopic>& topics, Time deadline,
                               bool validate_only = false);
  ClientResult<> delete_topic(const std::string& topic, Time deadline);
  /// Deletes exactly this topic. A late request cannot delete a newer topic of the same name.
  ClientResult<> delete_topic(const Uuid& id, Time deadline);
  /// `total` is the new number of partitions, not the increase.
  ClientResult<> create_partitions(const std::string& topic, std::int32_t total, Time deadline);
  /// Returns all topics, including internal topics.
  ClientResult<std::map<std::string, TopicMetadata, std::less<>>> list_topics(Time deadline);
  ClientResult<TopicMetadata> describe_topic(const std::string& topic, Time deadline);
  /// Does not wait until a dead leader is replaced. That leader's partitions are returned without
  /// offsets.
  ClientResult<TopicState> topic_state(const std::string& topic, Time deadline);
  /// Describes all topics if `topics` is empty. Fetches all pages. The error of a single topic is
  /// in its description.
  ClientResult<std::map<std::string, TopicDescription>> describe_topic_partitions(
      const std::vector<std::string>& topics, Time deadline);
  /// Deletes all records before `offset` (-1: before the high watermark). Returns: the new log
  /// start offset.
  ClientResult<std::int64_t> delete_records(const TopicPartition& partition, std::int64_t offset,
                                            Time deadline);
  /// See list_offsets() in broker/client/offsets.h.
  ClientResult<std::map<TopicPartition, ClientResult<FoundOffset>>> offsets(
      const std::map<TopicPartition, std::int64_t>& wanted, Time deadline,
      Isolation isolation = Isolation::read_uncommitted);

  // Replicas and leaders of partitions (admin_partitions.cc).

  /// Elects leaders for all partitions if none are given. In that case the outcomes omit partitions
  /// that need no election.
  ClientResult<PartitionOutcomes> elect_leaders(
      protocol::ElectionType type, const std::optional<std::vector<TopicPartition>>& partitions,
      Time deadline);
  /// Starts to reassign partitions to other replicas. A target of std::nullopt cancels the
  /// partition's reassignment. The call does not wait for the reassignments to finish.
  ClientResult<PartitionOutcomes> alter_reassignments(
      const std::map<TopicPartition, std::optional<std::vector<std::int32_t>>>& targets,
      Time deadline);
  /// Returns the reassignments that are in progress.
  ClientResult<std::map<TopicPartition, Reassignment>> list_reassignments(Time deadline);

  // The metadata quorum and the members of the cluster (admin_quorum.cc).

  ClientResult<QuorumDescription> describe_quorum(Time deadline);
  ClientResult<> add_voter(const QuorumVoter& voter, Time deadline);
  /// Requires: `directory` is the voter's directory, as describe_quorum() reports it.
  ClientResult<> remove_voter(std::int32_t id, const Uuid& directory, Time deadline);
  /// Removes a permanently stopped broker from the metadata.
  ClientResult<> unregister_broker(std::int32_t id, Time deadline);
  /// Applies all of the changes or none.
  ClientResult<> update_features(const std::map<std::string, FeatureChange>& changes, Time deadline,
                                 bool validate_only = false);

  // ACLs (admin_acls.cc).

  /// Returns the ACLs that the responding broker applies. That broker may not know the newest
  /// changes yet.
  ClientResult<std::vector<acl::Binding>> describe_acls(const acl::Filter& filter, Time deadline);
  /// Creating an ACL that already exists is not an error. After an error, some of the ACLs may have
  /// been created.
  ClientResult<> create_acls(const std::vector<acl::Binding>& bindings, Time deadline);
  /// Returns: the ACLs deleted by the last attempt, sorted. After an error, some of the filters may
  /// already have been applied.
  ClientResult<std::vector<acl::Binding>> delete_acls(const std::vector<acl::Filter>& filters,
                                                      Time deadline);

  // The cluster and its configuration (admin_configs.cc).

  /// Includes fenced brokers, if the version of the responding broker can report them.
  ClientResult<ClusterDescription> describe_cluster(Time deadline);
  /// Errors of a single directory are in its description. Unless `only` is empty, the directories
  /// list only those replicas.
  ClientResult<std::vector<LogDirDescription>> describe_log_dirs(
      std::int32_t broker, Time deadline, const std::set<TopicPartition>& only = {});
  ClientResult<BrokerStatus> describe_status(std::int32_t broker, Time deadline,
                                             const std::set<TopicPartition>& only = {});
  ClientResult<std::vector<ConfigEntry>> describe_configs(const ConfigResource& resource,
                                                          Time deadline);
  /// Replaces the whole configuration. Prefer change_configs().
  ClientResult<> alter_configs(const ConfigResource& resource,
                               const std::map<std::string, std::string>& configs, Time deadline,
                               bool validate_only = false);
  ClientResult<> change_configs(const ConfigResource& resource,
                                const std::vector<ConfigChange>& changes, Time deadline,
                                bool validate_only = false);

 private:
  /// Retries `attempt()` after transient errors. An unknown topic or partition is a final error
  /// here, although a producer would retry it.
  template <class Attempt>
  auto retrying(Time deadline, Attempt&& attempt) {
    const auto look_elsewhere = [&] {
      auto result = attempt();
      if (!result && result.error().code == protocol::ErrorCode::not_controller)
        cluster_.avoid_controller();
      return result;
    };
    return cluster_.retrying(deadline, look_elsewhere, [](const ClientError& error) {
      const bool is_final = error.code == protocol::ErrorCode::unknown_topic_or_partition ||
                            error.code == protocol::ErrorCode::unknown_topic_id;
      return error.retriable() && !is_final;
    });
  }
  template <class Request>
  ClientResult<ResponseTo<Request>> call_for(const ConfigResource& resource, const Request& request,
                                             Time deadline);
  /// Returns the time left until `deadline`, clamped for use in a request's timeout field.
  std::int32_t timeout_ms(Time deadline) const;

  Cluster cluster_;
};

}  // namespace faultline::client
