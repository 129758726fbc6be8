// Every message of this folder, for code that treats them alike: dispatch tables, tests, fuzzers. Handlers include the one API
// they serve.
#pragma once

#include "broker/protocol/add_offsets_to_txn.h"
#include "broker/protocol/add_partitions_to_txn.h"
#include "broker/protocol/add_raft_voter.h"
#include "broker/protocol/allocate_producer_ids.h"
#include "broker/protocol/alter_configs.h"
#include "broker/protocol/alter_partition.h"
#include "broker/protocol/alter_partition_reassignments.h"
#include "broker/protocol/alter_replica_log_dirs.h"
#include "broker/protocol/api_versions.h"
#include "broker/protocol/broker_heartbeat.h"
#include "broker/protocol/broker_registration.h"
#include "broker/protocol/consumer_group_describe.h"
#include "broker/protocol/consumer_group_heartbeat.h"
#include "broker/protocol/create_partitions.h"
#include "broker/protocol/create_topics.h"
#include "broker/protocol/delete_groups.h"
#include "broker/protocol/delete_records.h"
#include "broker/protocol/delete_topics.h"
#include "broker/protocol/describe_cluster.h"
#include "broker/protocol/describe_configs.h"
#include "broker/protocol/describe_groups.h"
#include "broker/protocol/describe_log_dirs.h"
#include "broker/protocol/describe_producers.h"
#include "broker/protocol/describe_quorum.h"
#include "broker/protocol/describe_topic_partitions.h"
#include "broker/protocol/describe_transactions.h"
#include "broker/protocol/elect_leaders.h"
#include "broker/protocol/end_txn.h"
#include "broker/protocol/fetch.h"
#include "broker/protocol/find_coordinator.h"
#include "broker/protocol/heartbeat.h"
#include "broker/protocol/incremental_alter_configs.h"
#include "broker/protocol/init_producer_id.h"
#include "broker/protocol/join_group.h"
#include "broker/protocol/leave_group.h"
#include "broker/protocol/list_config_resources.h"
#include "broker/protocol/list_groups.h"
#include "broker/protocol/list_offsets.h"
#include "broker/protocol/list_partition_reassignments.h"
#include "broker/protocol/list_transactions.h"
#include "broker/protocol/metadata.h"
#include "broker/protocol/offset_commit.h"
#include "broker/protocol/offset_delete.h"
#include "broker/protocol/offset_fetch.h"
#include "broker/protocol/offset_for_leader_epoch.h"
#include "broker/protocol/produce.h"
#include "broker/protocol/remove_raft_voter.h"
#include "broker/protocol/sync_group.h"
#include "broker/protocol/txn_offset_commit.h"
#include "broker/protocol/unregister_broker.h"
#include "broker/protocol/update_features.h"
#include "broker/protocol/write_txn_markers.h"

namespace faultline::protocol {

template <class... Messages>
struct MessageList {
  /// Calls visit.template operator()<M>() for each message.
  template <class Visit>
  static void each(Visit&& visit) {
    (visit.template operator()<Messages>(), ...);
  }
};

using AllRequests =
    MessageList<ProduceRequest, FetchRequest, ListOffsetsRequest, MetadataRequest, OffsetCommitRequest, OffsetFetchRequest,
                FindCoordinatorRequest, JoinGroupRequest, HeartbeatRequest, LeaveGroupRequest, SyncGroupRequest,
                DescribeGroupsRequest, ListGroupsRequest, ApiVersionsRequest, CreateTopicsRequest, DeleteTopicsRequest,
                DeleteRecordsRequest, InitProducerIdRequest, OffsetForLeaderEpochRequest, AddPartitionsToTxnRequest,
                AddOffsetsToTxnRequest, EndTxnRequest, WriteTxnMarkersRequest, TxnOffsetCommitRequest, DescribeConfigsRequest,
                AlterConfigsRequest, AlterReplicaLogDirsRequest, DescribeLogDirsRequest, CreatePartitionsRequest,
                DeleteGroupsRequest, ElectLeadersRequest, IncrementalAlterConfigsRequest, AlterPartitionReassignmentsRequest,
                ListPartitionReassignmentsRequest, OffsetDeleteRequest, DescribeQuorumRequest, AlterPartitionRequest,
                UpdateFeaturesRequest, DescribeClusterRequest, DescribeProducersRequest, BrokerRegistrationRequest,
                BrokerHeartbeatRequest, UnregisterBrokerRequest, DescribeTransactionsRequest, ListTransactionsRequest,
                AllocateProducerIdsRequest, ConsumerGroupHeartbeatRequest, ConsumerGroupDescribeRequest,
                ListConfigResourcesRequest, DescribeTopicPartitionsRequest, AddRaftVoterRequest, RemoveRaftVoterRequest>;

using AllResponses =
    MessageList<ProduceResponse, FetchResponse, ListOffsetsResponse, MetadataResponse, OffsetCommitResponse, OffsetFetchResponse,
                FindCoordinatorResponse, JoinGroupResponse, HeartbeatResponse, LeaveGroupResponse, SyncGroupResponse,
                DescribeGroupsResponse, ListGroupsResponse, ApiVersionsResponse, CreateTopicsResponse, DeleteTopicsResponse,
                DeleteRecordsResponse, InitProducerIdResponse, OffsetForLeaderEpochResponse, AddPartitionsToTxnResponse,
                AddOffsetsToTxnResponse, EndTxnResponse, WriteTxnMarkersResponse, TxnOffsetCommitResponse,
                DescribeConfigsResponse, AlterConfigsResponse, AlterReplicaLogDirsResponse, DescribeLogDirsResponse,
                CreatePartitionsResponse, DeleteGroupsResponse, ElectLeadersResponse, IncrementalAlterConfigsResponse,
                AlterPartitionReassignmentsResponse, ListPartitionReassignmentsResponse, OffsetDeleteResponse,
                DescribeQuorumResponse, AlterPartitionResponse, UpdateFeaturesResponse, DescribeClusterResponse,
                DescribeProducersResponse, BrokerRegistrationResponse, BrokerHeartbeatResponse, UnregisterBrokerResponse,
                DescribeTransactionsResponse, ListTransactionsResponse, AllocateProducerIdsResponse,
                ConsumerGroupHeartbeatResponse, ConsumerGroupDescribeResponse, ListConfigResourcesResponse,
                DescribeTopicPartitionsResponse, AddRaftVoterResponse, RemoveRaftVoterResponse>;

}  // namespace faultline::protocol
