// From a request to the shards of its groups.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "broker/coordinator/group/group_machine.h"
#include "broker/coordinator/shard.h"
#include "broker/server/handlers/groups/handlers.h"

namespace faultline {

using ShardRef = std::shared_ptr<coordinator::Shard>;

/// Errors: INVALID_GROUP_ID (too long), NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS.
Outcome<ShardRef> shard_of_group(const GroupCall& call, const std::string& group_id);
/// The same for the APIs that refuse an empty group id.
Outcome<ShardRef> shard_of_named_group(const GroupCall& call, const std::string& group_id);

using GroupDecision = std::function<void(group::GroupMachine&, coordinator::Step&)>;
/// Shard::decide(), unless `shard` is an error.
Outcome<> decide_on(const Outcome<ShardRef>& shard, const GroupDecision& decision);

/// Errors: UNSUPPORTED_VERSION, unless the cluster has the groups of KIP-848.
Outcome<> check_consumer_groups(const GroupCall& call);

/// A request about many groups. A group that it names twice is answered once.
struct ManyGroups {
  std::vector<std::string> ids;
  /// The size of the response about the group at an index of `ids`.
  std::function<std::size_t(const group::GroupMachine&, std::size_t)> response_bytes;
  /// Answers for it.
  std::function<void(group::GroupMachine&, coordinator::Step&, std::size_t)> decide;
  bool must_be_fresh = false;  // Shard::confirm_leading()
};
struct GroupVerdict {
  std::size_t index = 0;
  ErrorCode error = ErrorCode::none;  // if there is one, what `decide` has answered does not count
};
/// Takes the memory for all responses, decides about each group, and then waits for all shards. Suspends.
std::vector<GroupVerdict> decide_each(GroupCall& call, const ManyGroups& groups);

}  // namespace faultline
