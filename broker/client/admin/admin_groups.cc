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
#include "broker/protocol/messages/share_group.h"
#include "broker/protocol/messages/share_group_offsets.h"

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

ClientResult<GroupDescription> describe_share_group(Coordinator& coordinator, Time deadline) {
  const protocol::ShareGroupDescribeRequest request{.group_ids = {coordinator.key()}};
  const auto response = TRY(coordinator.ask(request, {.deadline = deadline}, error_of_group));
  const auto& said = response.groups.front();

  const std::int32_t broker = TRY(coordinator.find(deadline));
  GroupDescription group{
      {"share", "share", said.group_state, broker}, said.assignor_name, said.group_epoch, {}};
  for (const auto& member : said.members) {
    group.members.push_back({member.member_id, std::nullopt, member.client_id, member.client_host,
                             described_partitions(member.assignment), member.member_epoch,
                             std::nullopt});
  }
  return group;
}

bool may_have_other_type(const ClientResult<GroupDescription>& described) {
  if (described) return false;
  const ClientError& error = described.error();
  return error.code == ErrorCode::group_id_not_found ||
         error.code == ErrorCode::unsupported_version || error.transport == Errc::unsupported;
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
  if (may_have_other_type(described)) described = describe_classic_group(coordinator, deadline);
  if (!may_have_other_type(described)) return described;
  const ClientResult<GroupDescription> shared = describe_share_group(coordinator, deadline);
  return may_have_other_type(shared) ? described : shared;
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

ClientResult<std::map<TopicPartition, ShareOffset>> GroupAdmin::share_offsets(
    const std::string& group, Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::group, group);
  const protocol::DescribeShareGroupOffsetsRequest request{.groups = {{.group_id = group}}};
  const auto response = TRY(coordinator.ask(request, {.deadline = deadline}, error_of_group));

  std::map<TopicPartition, ShareOffset> offsets;
  for (const auto& topic : response.groups.front().topics) {
    for (const auto& said : topic.partitions) {
      offsets[{topic.topic_name, said.partition_index}] = {said.start_offset, said.lag,
                                                           said.error_code};
    }
  }
  return offsets;
}

ClientResult<> GroupAdmin::set_share_offsets(const std::string& group, const Offsets& offsets,
                                             Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::group, group);
  protocol::AlterShareGroupOffsetsRequest request{.group_id = group};
  for (const auto& [partition, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().topic_name != partition.topic)
      request.topics.push_back({partition.topic, {}});
    request.topics.back().partitions.push_back({partition.partition, offset});
  }

  const auto response = TRY(coordinator.ask(request, {.deadline = deadline}));
  for (const auto& topic : response.responses) {
    for (const auto& said : topic.partitions) {
      if (said.error_code == ErrorCode::none) continue;
      const TopicPartition partition{topic.topic_name, said.partition_index};
      return ClientError(said.error_code, to_string(partition)).indefinite_if(true);
    }
  }
  return {};
}

ClientResult<> GroupAdmin::remove_share_offsets(const std::string& group,
                                                const std::vector<std::string>& topics,
                                                Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::group, group);
  protocol::DeleteShareGroupOffsetsRequest request{.group_id = group};
  for (const std::string& topic : topics) request.topics.push_back({topic});

  const auto response = TRY(coordinator.ask(request, {.deadline = deadline}));
  for (const auto& said : response.responses) {
    if (said.error_code != ErrorCode::none)
      return ClientError(said.error_code, said.topic_name).indefinite_if(true);
  }
  return {};
}

}  // namespace faultline::client
