// The table of the APIs that this build supports. All version-dependent code uses it: headers,
// codecs and the ApiVersions response. Each listener's dispatcher chooses which APIs it serves and
// advertises.
//
// Produce below version 3 is not served, because it carries record formats that we do not read. It
// is advertised all the same, because librdkafka takes a minimum above 0 for a broker without gzip,
// snappy and lz4, and never sends those versions to a broker that has newer ones.
// ListConfigResources lacks version 0, which is for client metrics.
//
// Reference: the message definitions of Apache Kafka.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <type_traits>

#include "codec/codec.h"

namespace faultline::protocol {

// Kafka's messages use the schema and the codecs of codec/.
using namespace codec;
using codec::Reader;  // It hides the Reader of a partition, which is in the namespace around.

enum class ApiKey : std::int16_t {
  produce = 0,
  fetch = 1,
  list_offsets = 2,
  metadata = 3,
  offset_commit = 8,
  offset_fetch = 9,
  find_coordinator = 10,
  join_group = 11,
  heartbeat = 12,
  leave_group = 13,
  sync_group = 14,
  describe_groups = 15,
  list_groups = 16,
  sasl_handshake = 17,
  api_versions = 18,
  create_topics = 19,
  delete_topics = 20,
  delete_records = 21,
  init_producer_id = 22,
  offset_for_leader_epoch = 23,
  add_partitions_to_txn = 24,
  add_offsets_to_txn = 25,
  end_txn = 26,
  write_txn_markers = 27,
  txn_offset_commit = 28,
  describe_acls = 29,
  create_acls = 30,
  delete_acls = 31,
  describe_configs = 32,
  alter_configs = 33,
  alter_replica_log_dirs = 34,
  describe_log_dirs = 35,
  sasl_authenticate = 36,
  create_partitions = 37,
  create_delegation_token = 38,
  renew_delegation_token = 39,
  expire_delegation_token = 40,
  describe_delegation_token = 41,
  delete_groups = 42,
  elect_leaders = 43,
  incremental_alter_configs = 44,
  alter_partition_reassignments = 45,
  list_partition_reassignments = 46,
  offset_delete = 47,
  describe_client_quotas = 48,
  alter_client_quotas = 49,
  describe_user_scram_credentials = 50,
  alter_user_scram_credentials = 51,
  describe_quorum = 55,
  alter_partition = 56,
  update_features = 57,
  envelope = 58,
  describe_cluster = 60,
  describe_producers = 61,
  broker_registration = 62,
  broker_heartbeat = 63,
  unregister_broker = 64,
  describe_transactions = 65,
  list_transactions = 66,
  allocate_producer_ids = 67,
  consumer_group_heartbeat = 68,
  consumer_group_describe = 69,
  list_config_resources = 74,
  describe_topic_partitions = 75,
  share_group_heartbeat = 76,
  share_group_describe = 77,
  share_fetch = 78,
  share_acknowledge = 79,
  add_raft_voter = 80,
  remove_raft_voter = 81,
  read_share_group_state = 84,
  write_share_group_state = 85,
  describe_share_group_offsets = 90,
  alter_share_group_offsets = 91,
  delete_share_group_offsets = 92,
};

struct ApiInfo {
  ApiKey key;
  std::string_view name;
  Version min_version;  // The lowest version that this build can decode.
  Version max_version;
  /// The first version with compact lengths, tagged fields, request header 2 and response header 1.
  Version flexible_since;
  /// The lowest version that ApiVersions advertises. It is below min_version only where the feature
  /// detection of old clients needs that.
  Version advertised_min;

  constexpr bool has(Version version) const {
    return version >= min_version && version <= max_version;
  }

  /// Requires: has(version).
  Format format(Version version) const {
    ENSURE(has(version));
    return {version, version >= flexible_since};
  }
};

/// The rows are sorted by key. Produce is advertised from version 0, because otherwise librdkafka
/// disables gzip, snappy and lz4.
inline constexpr std::array<ApiInfo, 75> apis{{
    {ApiKey::produce, "Produce", 3, 13, 9, 0},
    {ApiKey::fetch, "Fetch", 4, 18, 12, 4},
    {ApiKey::list_offsets, "ListOffsets", 1, 11, 6, 1},
    {ApiKey::metadata, "Metadata", 0, 13, 9, 0},
    {ApiKey::offset_commit, "OffsetCommit", 2, 10, 8, 2},
    {ApiKey::offset_fetch, "OffsetFetch", 1, 10, 6, 1},
    {ApiKey::find_coordinator, "FindCoordinator", 0, 6, 3, 0},
    {ApiKey::join_group, "JoinGroup", 0, 9, 6, 0},
    {ApiKey::heartbeat, "Heartbeat", 0, 4, 4, 0},
    {ApiKey::leave_group, "LeaveGroup", 0, 5, 4, 0},
    {ApiKey::sync_group, "SyncGroup", 0, 5, 4, 0},
    {ApiKey::describe_groups, "DescribeGroups", 0, 6, 5, 0},
    {ApiKey::list_groups, "ListGroups", 0, 5, 3, 0},
    {ApiKey::sasl_handshake, "SaslHandshake", 0, 1, never, 0},
    {ApiKey::api_versions, "ApiVersions", 0, 4, 3, 0},
    {ApiKey::create_topics, "CreateTopics", 2, 7, 5, 2},
    {ApiKey::delete_topics, "DeleteTopics", 1, 6, 4, 1},
    {ApiKey::delete_records, "DeleteRecords", 0, 2, 2, 0},
    {ApiKey::init_producer_id, "InitProducerId", 0, 5, 2, 0},
    {ApiKey::offset_for_leader_epoch, "OffsetForLeaderEpoch", 2, 4, 4, 2},
    {ApiKey::add_partitions_to_txn, "AddPartitionsToTxn", 0, 5, 3, 0},
    {ApiKey::add_offsets_to_txn, "AddOffsetsToTxn", 0, 4, 3, 0},
    {ApiKey::end_txn, "EndTxn", 0, 5, 3, 0},
    {ApiKey::write_txn_markers, "WriteTxnMarkers", 1, 2, 1, 1},
    {ApiKey::txn_offset_commit, "TxnOffsetCommit", 0, 6, 3, 0},
    {ApiKey::describe_acls, "DescribeAcls", 1, 3, 2, 1},
    {ApiKey::create_acls, "CreateAcls", 1, 3, 2, 1},
    {ApiKey::delete_acls, "DeleteAcls", 1, 3, 2, 1},
    {ApiKey::describe_configs, "DescribeConfigs", 1, 4, 4, 1},
    {ApiKey::alter_configs, "AlterConfigs", 0, 2, 2, 0},
    {ApiKey::alter_replica_log_dirs, "AlterReplicaLogDirs", 1, 2, 2, 1},
    {ApiKey::describe_log_dirs, "DescribeLogDirs", 1, 4, 2, 1},
    {ApiKey::sasl_authenticate, "SaslAuthenticate", 0, 2, 2, 0},
    {ApiKey::create_partitions, "CreatePartitions", 0, 3, 2, 0},
    {ApiKey::create_delegation_token, "CreateDelegationToken", 1, 3, 2, 1},
    {ApiKey::renew_delegation_token, "RenewDelegationToken", 1, 2, 2, 1},
    {ApiKey::expire_delegation_token, "ExpireDelegationToken", 1, 2, 2, 1},
    {ApiKey::describe_delegation_token, "DescribeDelegationToken", 1, 3, 2, 1},
    {ApiKey::delete_groups, "DeleteGroups", 0, 2, 2, 0},
    {ApiKey::elect_leaders, "ElectLeaders", 0, 2, 2, 0},
    {ApiKey::incremental_alter_configs, "IncrementalAlterConfigs", 0, 1, 1, 0},
    {ApiKey::alter_partition_reassignments, "AlterPartitionReassignments", 0, 1, 0, 0},
    {ApiKey::list_partition_reassignments, "ListPartitionReassignments", 0, 0, 0, 0},
    {ApiKey::offset_delete, "OffsetDelete", 0, 0, never, 0},
    {ApiKey::describe_client_quotas, "DescribeClientQuotas", 0, 1, 1, 0},
    {ApiKey::alter_client_quotas, "AlterClientQuotas", 0, 1, 1, 0},
    {ApiKey::describe_user_scram_credentials, "DescribeUserScramCredentials", 0, 0, 0, 0},
    {ApiKey::alter_user_scram_credentials, "AlterUserScramCredentials", 0, 0, 0, 0},
    {ApiKey::describe_quorum, "DescribeQuorum", 0, 2, 0, 0},
    {ApiKey::alter_partition, "AlterPartition", 2, 3, 0, 2},
    {ApiKey::update_features, "UpdateFeatures", 0, 2, 0, 0},
    {ApiKey::envelope, "Envelope", 0, 0, 0, 0},
    {ApiKey::describe_cluster, "DescribeCluster", 0, 2, 0, 0},
    {ApiKey::describe_producers, "DescribeProducers", 0, 0, 0, 0},
    {ApiKey::broker_registration, "BrokerRegistration", 0, 4, 0, 0},
    {ApiKey::broker_heartbeat, "BrokerHeartbeat", 0, 1, 0, 0},
    {ApiKey::unregister_broker, "UnregisterBroker", 0, 0, 0, 0},
    {ApiKey::describe_transactions, "DescribeTransactions", 0, 0, 0, 0},
    {ApiKey::list_transactions, "ListTransactions", 0, 2, 0, 0},
    {ApiKey::allocate_producer_ids, "AllocateProducerIds", 0, 0, 0, 0},
    {ApiKey::consumer_group_heartbeat, "ConsumerGroupHeartbeat", 0, 1, 0, 0},
    {ApiKey::consumer_group_describe, "ConsumerGroupDescribe", 0, 1, 0, 0},
    {ApiKey::list_config_resources, "ListConfigResources", 1, 1, 0, 1},
    {ApiKey::describe_topic_partitions, "DescribeTopicPartitions", 0, 0, 0, 0},
    {ApiKey::share_group_heartbeat, "ShareGroupHeartbeat", 1, 1, 0, 1},
    {ApiKey::share_group_describe, "ShareGroupDescribe", 1, 1, 0, 1},
    {ApiKey::share_fetch, "ShareFetch", 1, 2, 0, 1},
    {ApiKey::share_acknowledge, "ShareAcknowledge", 1, 2, 0, 1},
    {ApiKey::add_raft_voter, "AddRaftVoter", 0, 0, 0, 0},
    {ApiKey::remove_raft_voter, "RemoveRaftVoter", 0, 0, 0, 0},
    {ApiKey::read_share_group_state, "ReadShareGroupState", 0, 0, 0, 0},
    {ApiKey::write_share_group_state, "WriteShareGroupState", 0, 1, 0, 0},
    {ApiKey::describe_share_group_offsets, "DescribeShareGroupOffsets", 0, 1, 0, 0},
    {ApiKey::alter_share_group_offsets, "AlterShareGroupOffsets", 0, 0, 0, 0},
    {ApiKey::delete_share_group_offsets, "DeleteShareGroupOffsets", 0, 0, 0, 0},
}};

/// Returns the row for `key`, or nullptr.
constexpr const ApiInfo* find_api(ApiKey key) {
  for (const ApiInfo& api : apis) {
    if (api.key == key) return &api;
  }
  return nullptr;
}

/// Returns the row for `key`. Requires: `key` is in the table.
constexpr ApiInfo api_info(ApiKey key) { return *find_api(key); }

/// Returns the encoding of a Kafka request or response. Requires: `apis` lists `version` for M.
template <class M>
  requires requires { M::api_key; }
Format message_format(std::type_identity<M> /*message*/, Version version) {
  constexpr ApiInfo api = api_info(M::api_key);
  return api.format(version);
}

/// Returns the API's name, such as "Fetch", or "?" for a key that is not in the table.
constexpr std::string_view to_string(ApiKey key) {
  const ApiInfo* api = find_api(key);
  return api == nullptr ? "?" : api->name;
}

}  // namespace faultline::protocol
