// The fetching half of ShareFetch: waits until the partitions of a session have records for its
// member, and acquires them.
//
// Each acquisition uses up a delivery attempt. So everything that could keep records from the
// client is checked before it: permissions, the quota, memory, the session and the connection.
#pragma once

#include <map>
#include <memory>

#include "broker/server/handlers/handler.h"
#include "broker/share/manager.h"

namespace faultline {

using ShareResults = std::map<TopicIdPartition, protocol::ShareFetchResponse::Topic::Partition>;

/// Returns a partition that this broker leads and that the caller may read.
/// Errors: TOPIC_AUTHORIZATION_FAILED, NOT_LEADER_OR_FOLLOWER; as Replicas::partition().
Outcome<std::shared_ptr<Partition>> readable_leader(HandlerContext context,
                                                    const TopicIdPartition& id);

/// Any record that a member holds can become a dead letter, even without a request. So a member
/// gets records only if it could write that letter itself. Errors: TOPIC_AUTHORIZATION_FAILED.
Outcome<> check_dead_letter_right(HandlerContext context, std::string_view group);

struct ShareFetchCall {
  HandlerContext context;
  const protocol::ShareFetchRequest& request;
  share::Session& session;
  std::uint64_t number;  // Session::fetches when the request arrived.
  Time arrived;
  Time deadline;        // The end of the wait for records.
  Time store_deadline;  // The end of the wait for the coordinator.
  MemoryCharge& memory;
};

/// Adds the partitions that the response must list to `results`. Suspends.
void poll_shares(const ShareFetchCall& call, ShareResults& results);

}  // namespace faultline
