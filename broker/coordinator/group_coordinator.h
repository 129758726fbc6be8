// GroupCoordinator manages the groups that this broker coordinates. It has a GroupMachine
// (broker/coordinator/group/group_machine.h) for each partition of __consumer_offsets that the
// broker leads, and the memory budget that these machines share.
//
// Like TransactionCoordinator, it finds the shard of a request, lets the machine decide, and waits
// until the records of the decision are committed. The handlers (broker/server/handlers/groups)
// only deal with the versions of requests and with the connection.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/coordinator/group/group_machine.h"
#include "broker/coordinator/group/memory.h"
#include "broker/coordinator/shards.h"
#include "runtime/memory_pool.h"

namespace faultline::coordinator {

/// Whether an API accepts the empty group id. The offset and admin APIs accept it to support old
/// clients.
enum class EmptyGroupId : std::uint8_t { valid, invalid };

/// A request about many groups. A group that the request names twice is handled once.
struct ManyGroups {
  std::vector<std::string> ids;
  /// Estimates the size of the response for the group at an index of `ids`.
  std::function<std::size_t(const group::GroupMachine&, std::size_t)> response_bytes;
  /// Computes the response for the group at an index of `ids`.
  std::function<void(group::GroupMachine&, Step&, std::size_t)> decide;
  bool must_be_fresh = false;  // Whether to call Shard::confirm_leading() first.
};

struct GroupVerdict {
  std::size_t index = 0;  // The group's index in ManyGroups::ids.
  /// After an error, the caller must discard the result of `decide`.
  ErrorCode error = ErrorCode::none;
};

class GroupCoordinator {
 public:
  using Decide = std::function<void(group::GroupMachine&, Step&)>;

  /// `config` must outlive the coordinator.
  GroupCoordinator(const CoordinatorHost& host, const BrokerConfig& config);

  /// Errors: cancelled.
  Result<> run() { return shards_.run(); }
  Shards& shards() { return shards_; }
  /// Returns whether group.coordinator.max.bytes refuses new groups or the growth of large ones.
  bool is_full() const { return memory_.is_full(); }

  /// Errors: INVALID_GROUP_ID, NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS.
  Outcome<std::shared_ptr<Shard>> shard_of(const std::string& id, EmptyGroupId empty) const;
  /// Calls Shard::decide() on the group's shard. Suspends. Errors: as shard_of() and
  /// Shard::decide().
  Outcome<> decide(const std::string& id, EmptyGroupId empty, const Decide& decision) const;
  /// Charges `memory` for all responses, takes a step for each group, and then waits for the
  /// commits of all shards. Suspends.
  std::vector<GroupVerdict> decide_each(const ManyGroups& groups, MemoryCharge& memory) const;

  /// These serve the leader of a share group's partitions. A result proves that this broker was the
  /// coordinator after the call began. Suspends. Errors, in each partition: as decide() and
  /// GroupMachine::share_state().
  protocol::ReadShareGroupStateResponse read_share_state(
      const protocol::ReadShareGroupStateRequest& request) const;
  protocol::WriteShareGroupStateResponse write_share_state(
      const protocol::WriteShareGroupStateRequest& request) const;

 private:
  const CoordinatorHost host_;
  group::GroupMemory memory_;
  Shards shards_;
};

}  // namespace faultline::coordinator
