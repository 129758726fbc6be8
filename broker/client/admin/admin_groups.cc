#include "broker/client/admin/admin_groups.h"

#include "broker/client/admin/admin_coordinators.h"
#include "broker/client/coordinator.h"
#include "broker/protocol/consumer_protocol.h"
#include "broker/protocol/messages/consumer_group_describe.h"
#include "broker/protocol/messages/delete_groups.h"
#include "broker/protocol/messages/describe_groups.h"
#include "broker/protocol/messages/list_groups.h"
#include "broker/protocol/messages/offset_commit.h"
#include "broker/protocol/messages/offset_delete.h"
#include "broker/protocol/messages/offset_fetch.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;

constexpr auto error_of_group = [](const auto& response) { return error_of_only(response.groups); };

PartitionSet described_partitions(
    const protocol::ConsumerGroupDescribeResponse::Assignment& assignment) {
  PartitionSet partitions;
  for (const auto& topic : assignment.topic_partitions) {
    for (const std::int32_t index : topic.partitions) partitions.insert({topic.topic_name, index});
  }
  return partitions;
}

/// Returns the assigned partitions. The result is empty if the bytes are not a consumer assignment,
/// as during a rebalance or in a Kafka Connect group.
PartitionSet described_partitions(const std::string& protocol_type, const Blob& bytes) {
  PartitionSet partitions;
  if (protocol_type != protocol::consumer_protocol_type) return partitions;
  const auto assignment = protocol::decode_assignment(bytes);
  if (!assignment) return partitions;
  for (const auto& topic : assignment->assigned_partitions) {
    for (const std::int32_t index : topic.partitions) partitions.insert({topic.topic, index});
  }
  return partitions;
}

ClientResult<GroupDescription> describe_consumer_group(Coordinator& coordinator, Time deadline) {
  const protocol::ConsumerGroupDescribeRequest request{.group_ids = {coordinator.key()}};
  const auto response = TRY(coordinator.ask(request, {.deadline = deadline}, error_of_group));
  const auto& said = response.groups.front();

  const std::int32_t broker = TRY(coordinator.find(deadline));
  GroupDescription group{
      {"consumer", "consumer", said.group_state, broker}, said.assignor_name, said.group_epoch, {}};
  for (const auto& member : said.members) {
    group.members.push_back({member.member_id, member.instance_id, member.client_id,
                             member.client_host, described_partitions(member.assignment),
                             member.member_epoch, described_partitions(member.target_assignment)});
  }
  return group;
}

ClientResult<GroupDescription> describe_classic_group(Coordinator& coordinator, Time deadline) {
  const protocol::DescribeGroupsRequest request{.groups = {coordinator.key()}};
  const auto response = TRY(coordinator.ask(request, {.deadline = deadline}, error_of_group));
  const auto& said = response.groups.front();
  // Before version 6, the broker reports an unknown group as "Dead".
  if (said.group_state == "Dead")
    return ClientError(ErrorCode::group_id_not_found, coordinator.key());

  const std::int32_t broker = TRY(coordinator.find(deadline));
  GroupDescription group{{"classic", said.protocol_type, said.group_state, broker},
                         said.protocol_data,
                         std::nullopt,
                         {}};
  for (const auto& member : said.members) {
    group.members.push_back({member.member_id, member.group_instance_id, member.client_id,
                             member.client_host,
                             described_partitions(said.protocol_type, member.member_assignment),
                             std::nullopt, std::nullopt});
  }
  return group;
}

}  // namespace

ClientResult<std::map<std::string, GroupSummary>> GroupAdmin::list(Time deadline) {
  const auto responses = TRY(ask_all_coordinators(cluster_, "__consumer_offsets",
                                                  protocol::ListGroupsRequest(), deadline));
  std::map<std::string, GroupSummary> groups;
  for (const auto& [broker, response] : responses) {
    for (const auto& said : response.groups) {
      groups[said.group_id] = {said.group_type.empty() ? "classic" : said.group_type,
                               said.protocol_type, said.group_state, broker};
    }
  }
  return groups;
}

ClientResult<GroupDescription> GroupAdmin::describe(const std::string& group, Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::group, group);
  ClientResult<GroupDescription> described = describe_consumer_group(coordinator, deadline);
  if (described) return described;

  const ClientError error = described.error();
  const bool may_be_classic = error.code == ErrorCode::group_id_not_found ||
                              error.code == ErrorCode::unsupported_version ||
                              error.transport == Errc::unsupported;
  return may_be_classic ? describe_classic_group(coordinator, deadline) : described;
}

ClientResult<> GroupAdmin::remove(const std::string& group, Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::group, group);
  const protocol::DeleteGroupsRequest request{.groups_names = {group}};
  const auto error_of = [](const auto& response) { return error_of_only(response.results); };
  TRY(coordinator.ask(request, {.deadline = deadline}, error_of));
  return {};
}

ClientResult<Offsets> GroupAdmin::offsets(const std::string& group, Time deadline) {
  constexpr protocol::Version last_for_one_group = 7;
  Coordinator coordinator(cluster_, CoordinatorKind::group, group);
  protocol::OffsetFetchRequest request;
  request.group_id = group;
  const auto response =
      TRY(coordinator.ask(request, {.deadline = deadline, .version_max = last_for_one_group}));

  Offsets committed;
  for (const auto& topic : response.topics) {
    for (const auto& said : topic.partitions) {
      if (said.committed_offset >= 0)
        committed[{topic.name, said.partition_index}] = said.committed_offset;
    }
  }
  return committed;
}

ClientResult<> GroupAdmin::set_offsets(const std::string& group, const Offsets& offsets,
                                       Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::group, group);
  MemberIdentity no_member;
  no_member.group_id = group;
  const auto request = commit_request<protocol::OffsetCommitRequest>(no_member, offsets);
  TRY(coordinator.ask(request, {.deadline = deadline}, FirstPartitionError()));
  return {};
}

ClientResult<PartitionOutcomes> GroupAdmin::remove_offsets(const std::string& group,
                                                           const PartitionSet& partitions,
                                                           Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::group, group);
  protocol::OffsetDeleteRequest request;
  request.group_id = group;
  for (const TopicPartition& partition : partitions) {
    if (request.topics.empty() || request.topics.back().name != partition.topic)
      request.topics.push_back({partition.topic, {}});
    request.topics.back().partitions.push_back({partition.partition});
  }

  const auto response = TRY(coordinator.ask(request, {.deadline = deadline}));
  PartitionOutcomes outcomes;
  for (const auto& topic : response.topics) {
    for (const auto& said : topic.partitions) {
      outcomes[{topic.name, said.partition_index}] = said.error_code == ErrorCode::none
                                                         ? ClientResult<>()
                                                         : ClientError(said.error_code, group);
    }
  }
  return outcomes;
}

}  // namespace faultline::client
