// Changes the voters and the brokers of a cluster, as `faultline quorum` and `faultline unregister`
// do. Every function suspends. Errors: as client::Admin.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "broker/admin/administration.h"
#include "broker/client/admin/move_plan.h"

namespace faultline::admin {

/// Makes an observer a voter. Without `directory`, the node's directory id is looked up among the
/// observers. Errors: VOTER_NOT_FOUND if the node is not among them.
client::ClientResult<> add_voter(const Administration& cluster, std::int32_t node,
                                 const Endpoint& listener,
                                 const std::optional<Uuid>& directory = {});
/// Confirms that a voter runs at another address now. Errors: VOTER_NOT_FOUND; INVALID_REQUEST (the
/// voter does not answer there, or still runs elsewhere).
client::ClientResult<> move_voter(const Administration& cluster, std::int32_t node,
                                  const Endpoint& listener,
                                  const std::optional<Uuid>& directory = {});
/// Errors: VOTER_NOT_FOUND.
client::ClientResult<> remove_voter(const Administration& cluster, std::int32_t node,
                                    const std::optional<Uuid>& directory = {});
/// Removes the node from the voters, if it is among them. Returns: whether it was a voter.
client::ClientResult<bool> take_vote(const Administration& cluster, std::int32_t node);
/// Unregisters the broker. Requires: the broker is fenced. Returns: whether it was registered.
client::ClientResult<bool> forget_broker(const Administration& cluster, std::int32_t broker);

/// What a cluster loses with a broker.
struct Holdings {
  std::int64_t replicas = 0;
  std::vector<TopicPartition> only_copies;  // No other replica of these partitions is in sync.
};

// The following functions fail unless the user sees every topic (client::list_all_topics()).

client::ClientResult<Holdings> holdings_of(const Administration& cluster, std::int32_t broker);
/// Returns the cluster's current brokers, racks and replicas.
client::ClientResult<client::ClusterLayout> describe_layout(const Administration& cluster);

}  // namespace faultline::admin
