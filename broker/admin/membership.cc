#include "broker/admin/membership.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/admin/layout.h"
#include "broker/client/admin/visibility.h"

namespace faultline::admin {
namespace {

using client::ClientResult;
using client::QuorumDescription;
using client::QuorumReplica;

/// Returns the node's directory id in `replicas`. A node may be listed more than once: after a
/// voter is removed, its lost directory still appears as an observer. The most recently active
/// directory is then chosen.
ClientResult<Uuid> directory_of(std::int32_t node, const std::vector<QuorumReplica>& replicas,
                                std::string_view role) {
  const auto found = std::ranges::max_element(replicas, {}, [&](const QuorumReplica& replica) {
    return std::pair(replica.id == node, replica.last_fetch_ms);
  });
  if (found == replicas.end() || found->id != node)
    return client::ClientError(protocol::ErrorCode::voter_not_found,
                               fmt::format("node {} is no {} of the quorum", node, role));
  return found->directory;
}

}  // namespace

ClientResult<> add_voter(const Administration& cluster, std::int32_t node, const Endpoint& listener,
                         const std::optional<Uuid>& directory) {
  const QuorumDescription quorum = TRY(cluster.admin.describe_quorum(cluster.deadline()));
  // The leader explains why a voter cannot be added.
  const bool is_voter = std::ranges::count(quorum.voters, node, &QuorumReplica::id) > 0;
  const std::vector<QuorumReplica>& listed = is_voter ? quorum.voters : quorum.observers;
  const Uuid id = directory ? *directory : TRY(directory_of(node, listed, "observer"));
  return cluster.admin.add_voter({node, id, listener}, cluster.deadline());
}

ClientResult<> move_voter(const Administration& cluster, std::int32_t node,
                          const Endpoint& listener, const std::optional<Uuid>& directory) {
  const QuorumDescription quorum = TRY(cluster.admin.describe_quorum(cluster.deadline()));
  const Uuid id = directory ? *directory : TRY(directory_of(node, quorum.voters, "voter"));
  return cluster.admin.add_voter({node, id, listener, /*is_move=*/true}, cluster.deadline());
}

ClientResult<> remove_voter(const Administration& cluster, std::int32_t node,
                            const std::optional<Uuid>& directory) {
  const QuorumDescription quorum = TRY(cluster.admin.describe_quorum(cluster.deadline()));
  const Uuid id = directory ? *directory : TRY(directory_of(node, quorum.voters, "voter"));
  return cluster.admin.remove_voter(node, id, cluster.deadline());
}

ClientResult<bool> take_vote(const Administration& cluster, std::int32_t node) {
  const QuorumDescription quorum = TRY(cluster.admin.describe_quorum(cluster.deadline()));
  const auto voter = std::ranges::find(quorum.voters, node, &QuorumReplica::id);
  if (voter == quorum.voters.end()) return false;
  TRY(cluster.admin.remove_voter(node, voter->directory, cluster.deadline()));
  return true;
}

ClientResult<bool> forget_broker(const Administration& cluster, std::int32_t broker) {
  const ClientResult<> done = cluster.admin.unregister_broker(broker, cluster.deadline());
  if (!done && done.error().code != protocol::ErrorCode::broker_id_not_registered)
    return done.error();
  return done.has_value();
}

ClientResult<Holdings> holdings_of(const Administration& cluster, std::int32_t broker) {
  const auto is_other = [broker](std::int32_t id) { return id != broker; };
  Holdings holdings;
  for (const auto& [name, topic] :
       TRY(client::list_all_topics(cluster.admin.cluster(), cluster.deadline()))) {
    for (const auto& [index, partition] : topic.partitions) {
      if (std::ranges::all_of(partition.replicas, is_other)) continue;
      ++holdings.replicas;
      if (std::ranges::none_of(partition.isr, is_other))
        holdings.only_copies.push_back({name, index});
    }
  }
  return holdings;
}

ClientResult<client::ClusterLayout> describe_layout(const Administration& cluster) {
  return client::describe_layout(cluster.admin, cluster.deadline());
}

}  // namespace faultline::admin
