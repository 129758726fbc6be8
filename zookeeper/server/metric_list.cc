#include "zookeeper/server/metric_list.h"

#include <array>

#include "zookeeper/server/service.h"

namespace faultline::zookeeper {

std::string_view mode_of(const Service& service) {
  if (service.config.members.empty()) return "standalone";
  const raft::Core& core = service.replica.core();
  if (core.leads()) return "leader";
  // A participant that is about to become a voter is not called an observer.
  const Members members = service.replica.state().configuration().members;
  const auto self = members.find(service.config.id);
  return core.is_voter() || (self != members.end() && !self->second.is_observer) ? "follower"
                                                                                 : "observer";
}

std::size_t outstanding_of(const Service& service) {
  std::size_t count = 0;
  for (const auto& [id, connection] : service.connections()) count += connection->outstanding();
  return count;
}

std::vector<Metric> metrics_of(const Service& service) {
  const State& state = service.replica.state();
  const raft::Core& core = service.replica.core();
  const Traffic& traffic = service.traffic;
  std::size_t ephemerals = 0;
  for (const auto& [session, paths] : state.tree.ephemerals()) ephemerals += paths.size();

  std::vector<Metric> metrics;
  const auto add = [&](std::string_view name, auto value, std::string_view help) {
    metrics.push_back({name, static_cast<std::int64_t>(value), help});
  };

  add("max_latency", traffic.latency_max / 1ms,
      "Milliseconds of the slowest request since the start.");
  add("min_latency", traffic.responded == 0 ? 0 : traffic.latency_min / 1ms,
      "Milliseconds of the fastest request since the start.");
  add("packets_received", traffic.received, "Frames from clients since the start.");
  add("packets_sent", traffic.sent, "Frames to clients since the start.");
  add("num_alive_connections", service.connections().size(), "Open connections of clients.");
  add("outstanding_requests", outstanding_of(service), "Requests that wait for their response.");
  add("znode_count", state.tree.size() + 1, "Znodes; the root counts twice, as in ZooKeeper.");
  add("watch_count", service.watches.size(), "Watches of this server's clients.");
  add("ephemerals_count", ephemerals, "Ephemeral znodes.");
  add("approximate_data_size", state.tree.bytes(), "Bytes of the tree.");
  add("global_sessions", state.sessions.size(), "Sessions of the ensemble.");

  const auto* const leader = std::get_if<raft::Leader>(&core.role());
  if (leader == nullptr || service.config.members.empty()) return metrics;
  std::array<std::size_t, 2> synced{};  // The numbers of synced observers and synced voters.
  for (const auto& [key, peer] : leader->peers) {
    const bool is_responsive = service.now() < after(peer.heard, core.config().election_timeout);
    if (is_responsive && std::holds_alternative<raft::Replicate>(peer.state))
      ++synced[core.voters().contains(key) ? 1 : 0];
  }

  add("learners", synced[0] + synced[1], "Followers and observers that keep up.");
  add("followers", synced[1], "Followers that keep up.");
  add("synced_followers", synced[1], "Followers that keep up.");
  add("synced_observers", synced[0], "Observers that keep up.");
  add("quorum_size", core.voters().size(), "Voters of the ensemble.");
  add("pending_syncs", 0, "Always 0: the leader keeps no queue of sync requests.");
  return metrics;
}

}  // namespace faultline::zookeeper
