// The handlers of the APIs of groups. Each finds the shard of its group, lets the machine decide (broker/coordinator/group/machine.h), and
// answers when the decision is committed. Errors are codes inside the response.
#pragma once

#include "broker/server/handlers/handler.h"

namespace faultline {

struct GroupCall {
  HandlerContext context;
  const protocol::RequestHeader& header;
  /// For an answer whose size follows from the group and not from the request. It is kept until the answer is sent.
  MemoryCharge memory;
};

// members.cc
protocol::JoinGroupResponse handle(GroupCall& call, const protocol::JoinGroupRequest& request);
protocol::SyncGroupResponse handle(GroupCall& call, const protocol::SyncGroupRequest& request);
protocol::HeartbeatResponse handle(GroupCall& call, const protocol::HeartbeatRequest& request);
protocol::LeaveGroupResponse handle(GroupCall& call, const protocol::LeaveGroupRequest& request);
protocol::ConsumerGroupHeartbeatResponse handle(GroupCall& call, const protocol::ConsumerGroupHeartbeatRequest& request);
// offsets.cc
protocol::OffsetCommitResponse handle(GroupCall& call, const protocol::OffsetCommitRequest& request);
protocol::TxnOffsetCommitResponse handle(GroupCall& call, const protocol::TxnOffsetCommitRequest& request);
protocol::OffsetFetchResponse handle(GroupCall& call, const protocol::OffsetFetchRequest& request);
protocol::OffsetDeleteResponse handle(GroupCall& call, const protocol::OffsetDeleteRequest& request);
// admin.cc
protocol::DescribeGroupsResponse handle(GroupCall& call, const protocol::DescribeGroupsRequest& request);
protocol::ConsumerGroupDescribeResponse handle(GroupCall& call, const protocol::ConsumerGroupDescribeRequest& request);
protocol::ListGroupsResponse handle(GroupCall& call, const protocol::ListGroupsRequest& request);
protocol::DeleteGroupsResponse handle(GroupCall& call, const protocol::DeleteGroupsRequest& request);

}  // namespace faultline
