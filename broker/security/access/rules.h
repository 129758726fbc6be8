// The access rules define which permissions a request needs. Each row of a dispatch table names one
// rule (screening.h).
//
// Rights are checked before existence, so a refusal does not tell whether a resource exists. The
// rules are those of Kafka's KafkaApis and ControllerApis; docs/guides/servers/security.md has them
// as a table.
#pragma once

#include "broker/protocol/messages.h"
#include "broker/security/access/refused.h"
#include "broker/security/access/screening.h"

namespace faultline::rule {

using access::Screening;
using acl::Operation;
using acl::ResourceType;

/// Serves the request if `allowed`, and refuses it as a whole if not.
template <class Request>
client::ResponseTo<Request> serve_if(const Outcome<>& allowed,
                                     const Screening<Request>& screening) {
  return allowed ? screening.serve() : refused(screening.request, allowed.error());
}

/// Every client may send the request.
template <class Request>
client::ResponseTo<Request> nothing(const Screening<Request>& screening) {
  return screening.serve();
}

/// Needs one right on the cluster. A response without an error code for the whole request needs an
/// overload of refused().
template <Operation operation, class Request>
client::ResponseTo<Request> cluster(const Screening<Request>& screening) {
  return serve_if(screening.access.require_on_cluster(operation), screening);
}

/// Needs Read on the group.
template <class Request>
client::ResponseTo<Request> read_group(const Screening<Request>& screening) {
  return serve_if(
      screening.access.require(Operation::read, ResourceType::group, screening.request.group_id),
      screening);
}

// topic_rules.cc

/// Needs Describe on each topic. A request for all topics omits those that the sender may not
/// describe (the hidden topics).
protocol::ListOffsetsResponse describe_topics(
    const Screening<protocol::ListOffsetsRequest>& screening);
protocol::DescribeTopicPartitionsResponse describe_topics(
    const Screening<protocol::DescribeTopicPartitionsRequest>& screening);
/// Needs Describe on each topic, or ClusterAction on the cluster.
protocol::OffsetForLeaderEpochResponse describe_topics(
    const Screening<protocol::OffsetForLeaderEpochRequest>& screening);
/// Needs Describe on each topic. The handler checks the right to create a missing topic.
protocol::MetadataResponse describe_topics(const Screening<protocol::MetadataRequest>& screening);
/// Needs no right, except Describe on the cluster to learn the authorized operations.
protocol::DescribeClusterResponse describe_cluster(
    const Screening<protocol::DescribeClusterRequest>& screening);
/// Needs Read on each topic.
protocol::DescribeProducersResponse read_topics(
    const Screening<protocol::DescribeProducersRequest>& screening);
/// Needs Create on the cluster or on each topic, and DescribeConfigs on a topic to learn its
/// settings.
protocol::CreateTopicsResponse create_topics(
    const Screening<protocol::CreateTopicsRequest>& screening);
/// Needs Alter on each topic.
protocol::CreatePartitionsResponse alter_topics(
    const Screening<protocol::CreatePartitionsRequest>& screening);
/// Needs Delete on the cluster or on each topic.
protocol::DeleteTopicsResponse delete_topics(
    const Screening<protocol::DeleteTopicsRequest>& screening);
/// Needs Delete on each topic.
protocol::DeleteRecordsResponse delete_records(
    const Screening<protocol::DeleteRecordsRequest>& screening);

// config_rules.cc. The settings of a topic or group need the right on that topic or group. All
// other settings need it on the cluster.

protocol::DescribeConfigsResponse describe_configs(
    const Screening<protocol::DescribeConfigsRequest>& screening);
protocol::AlterConfigsResponse alter_configs(
    const Screening<protocol::AlterConfigsRequest>& screening);
protocol::IncrementalAlterConfigsResponse alter_configs(
    const Screening<protocol::IncrementalAlterConfigsRequest>& screening);

// group_rules.cc

/// Needs Describe on each group or transactional id. A share-partition needs ClusterAction.
protocol::FindCoordinatorResponse describe_keys(
    const Screening<protocol::FindCoordinatorRequest>& screening);
/// Needs Read on the group, and Describe on all topics that the member lists. For a subscription by
/// pattern, the coordinator omits the topics that the sender may not describe.
protocol::ConsumerGroupHeartbeatResponse subscribe(
    const Screening<protocol::ConsumerGroupHeartbeatRequest>& screening);
protocol::ShareGroupHeartbeatResponse subscribe(
    const Screening<protocol::ShareGroupHeartbeatRequest>& screening);
/// Needs Describe on each group.
protocol::DescribeGroupsResponse describe_groups(
    const Screening<protocol::DescribeGroupsRequest>& screening);
/// Needs Describe on each group, and on all topics that are assigned to the group's members.
protocol::ConsumerGroupDescribeResponse describe_groups(
    const Screening<protocol::ConsumerGroupDescribeRequest>& screening);
protocol::ShareGroupDescribeResponse describe_groups(
    const Screening<protocol::ShareGroupDescribeRequest>& screening);
/// Without Describe on the cluster, lists only the groups on which the sender has Describe.
protocol::ListGroupsResponse list_groups(const Screening<protocol::ListGroupsRequest>& screening);
/// Needs Delete on each group.
protocol::DeleteGroupsResponse delete_groups(
    const Screening<protocol::DeleteGroupsRequest>& screening);
/// Needs Read on the group and on each topic.
protocol::OffsetCommitResponse commit_offsets(
    const Screening<protocol::OffsetCommitRequest>& screening);
protocol::AlterShareGroupOffsetsResponse commit_offsets(
    const Screening<protocol::AlterShareGroupOffsetsRequest>& screening);
/// Needs Read on the group and on each topic, and Write on the transactional id.
protocol::TxnOffsetCommitResponse commit_offsets(
    const Screening<protocol::TxnOffsetCommitRequest>& screening);
/// Needs Describe on each group and each topic. A request for all topics omits the hidden topics.
protocol::OffsetFetchResponse fetch_offsets(
    const Screening<protocol::OffsetFetchRequest>& screening);
protocol::DescribeShareGroupOffsetsResponse fetch_offsets(
    const Screening<protocol::DescribeShareGroupOffsetsRequest>& screening);
/// Needs Delete on the group, and Read on each topic.
protocol::OffsetDeleteResponse delete_offsets(
    const Screening<protocol::OffsetDeleteRequest>& screening);
protocol::DeleteShareGroupOffsetsResponse delete_offsets(
    const Screening<protocol::DeleteShareGroupOffsetsRequest>& screening);

// transaction_rules.cc

/// Needs Write on the transactional id. Without an id, needs IdempotentWrite on the cluster or
/// Write on some topic (KIP-679).
protocol::InitProducerIdResponse init_producer(
    const Screening<protocol::InitProducerIdRequest>& screening);
/// Needs Write on the transactional id and on all topics. Versions 4 and later are for brokers, and
/// need ClusterAction on the cluster.
protocol::AddPartitionsToTxnResponse add_partitions(
    const Screening<protocol::AddPartitionsToTxnRequest>& screening);
/// Needs Write on the transactional id, and Read on the group.
protocol::AddOffsetsToTxnResponse add_offsets(
    const Screening<protocol::AddOffsetsToTxnRequest>& screening);
/// Needs Write on the transactional id.
protocol::EndTxnResponse end_transaction(const Screening<protocol::EndTxnRequest>& screening);
/// Needs Alter or ClusterAction on the cluster.
protocol::WriteTxnMarkersResponse write_markers(
    const Screening<protocol::WriteTxnMarkersRequest>& screening);
/// Needs Describe on each transactional id. Hidden topics are omitted.
protocol::DescribeTransactionsResponse describe_transactions(
    const Screening<protocol::DescribeTransactionsRequest>& screening);
/// Lists only the transactional ids on which the sender has Describe.
protocol::ListTransactionsResponse list_transactions(
    const Screening<protocol::ListTransactionsRequest>& screening);

}  // namespace faultline::rule
