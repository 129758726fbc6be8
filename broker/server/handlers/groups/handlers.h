// The handlers of the group APIs. They translate between the versions of a request and
// GroupCoordinator (broker/coordinator/group_coordinator.h), and charge the memory of large
// responses. Errors are codes inside the response.
#pragma once

#include "broker/server/handlers/handler.h"

namespace faultline {

struct GroupCall {
  HandlerContext context;
  const protocol::RequestHeader& header;
  /// The memory for a response whose size depends on the group and not on the request. It is held
  /// until the response is sent.
  MemoryCharge memory;

  coordinator::GroupCoordinator& groups() const { return context.broker.groups(); }
};

/// Checks that the cluster supports KIP-848 consumer groups. Errors: UNSUPPORTED_VERSION.
Outcome<> check_consumer_groups(const GroupCall& call);
/// The same for share groups.
Outcome<> check_share_groups(const GroupCall& call);

// member_requests.cc
protocol::JoinGroupResponse handle(GroupCall& call, const protocol::JoinGroupRequest& request);
protocol::SyncGroupResponse handle(GroupCall& call, const protocol::SyncGroupRequest& request);
protocol::HeartbeatResponse handle(GroupCall& call, const protocol::HeartbeatRequest& request);
protocol::LeaveGroupResponse handle(GroupCall& call, const protocol::LeaveGroupRequest& request);
protocol::ConsumerGroupHeartbeatResponse handle(
    GroupCall& call, const protocol::ConsumerGroupHeartbeatRequest& request);
protocol::ShareGroupHeartbeatResponse handle(GroupCall& call,
                                             const protocol::ShareGroupHeartbeatRequest& request);
// offset_requests.cc
protocol::OffsetCommitResponse handle(GroupCall& call,
                                      const protocol::OffsetCommitRequest& request);
protocol::TxnOffsetCommitResponse handle(GroupCall& call,
                                         const protocol::TxnOffsetCommitRequest& request);
protocol::OffsetFetchResponse handle(GroupCall& call, const protocol::OffsetFetchRequest& request);
protocol::OffsetDeleteResponse handle(GroupCall& call,
                                      const protocol::OffsetDeleteRequest& request);
// admin_requests.cc
protocol::DescribeGroupsResponse handle(GroupCall& call,
                                        const protocol::DescribeGroupsRequest& request);
protocol::ConsumerGroupDescribeResponse handle(
    GroupCall& call, const protocol::ConsumerGroupDescribeRequest& request);
protocol::ListGroupsResponse handle(GroupCall& call, const protocol::ListGroupsRequest& request);
protocol::DeleteGroupsResponse handle(GroupCall& call,
                                      const protocol::DeleteGroupsRequest& request);
protocol::ShareGroupDescribeResponse handle(GroupCall& call,
                                            const protocol::ShareGroupDescribeRequest& request);
// share_requests.cc
protocol::DescribeShareGroupOffsetsResponse handle(
    GroupCall& call, const protocol::DescribeShareGroupOffsetsRequest& request);
protocol::AlterShareGroupOffsetsResponse handle(
    GroupCall& call, const protocol::AlterShareGroupOffsetsRequest& request);
protocol::DeleteShareGroupOffsetsResponse handle(
    GroupCall& call, const protocol::DeleteShareGroupOffsetsRequest& request);
protocol::ReadShareGroupStateResponse handle(GroupCall& call,
                                             const protocol::ReadShareGroupStateRequest& request);
protocol::WriteShareGroupStateResponse handle(GroupCall& call,
                                              const protocol::WriteShareGroupStateRequest& request);

}  // namespace faultline
