#include "zookeeper/server/membership.h"

#include <algorithm>

#include "zookeeper/catalog/probes.h"

namespace faultline::zookeeper {
namespace {

bool is_participant(const Members& members, raft::NodeId node) {
  const auto member = members.find(node.value());
  return member != members.end() && !member->second.is_observer;
}

/// Returns whether the member lists differ. A wildcard address matches any address, because a
/// server's configuration file may use a wildcard for its own address.
bool differs(const Members& logged, const Members& configured) {
  return !std::ranges::equal(logged, configured, [](const auto& a, const auto& b) {
    Member same_address = b.second;
    if (is_wildcard(a.second.address) || is_wildcard(b.second.address))
      same_address.address = a.second.address;
    return a.first == b.first && a.second == same_address;
  });
}

/// Starts to make one recently heard participant a voter. If that server is already a voter with an
/// older directory, removes the old voter first. Returns whether a change has started.
bool admit(Replica& replica, const Members& members, Time heard_since) {
  const raft::Core& core = replica.core();
  const auto& peers = std::get<raft::Leader>(core.role()).peers;
  for (const auto& [key, peer] : peers) {
    if (!is_participant(members, key.node) || core.voters().contains(key) ||
        peer.heard < heard_since)
      continue;

    const raft::Voter* const former = core.voters().find(key.node);
    if (former == nullptr) {
      const Endpoint& address = members.at(key.node.value()).address;
      if (replica.node()
              .add_voter({key, is_wildcard(address) ? "" : to_string(address)})
              .rejection == raft::Rejection::none)
        return true;
    } else if (former->key != core.self() && peers.at(former->key).heard < peer.heard &&
               peer.match >= core.log().base().index) {
      if (replica.node().remove_voter(raft::ReplicaKey(former->key)).rejection !=
          raft::Rejection::none)
        continue;
      reachable(probes::voter_replaced);
      return true;
    }
  }
  return false;
}

}  // namespace

void reconcile_members(Replica& replica, const ServerConfig& config, const Clock& clock) {
  if (config.members.empty()) return;
  const Members members = replica.state().configuration().members;
  // If reconfig is enabled, the configuration files define only the initial members.
  if (members.empty() || (!config.is_reconfig_enabled && differs(members, config.members))) {
    const std::string text = to_string(Configuration{config.members});
    return replica.propose_once({{.kind = Command::Kind::configure,
                                  .time_ms = to_unix_ms(clock.wall_now()),
                                  .text = text}});
  }

  if (admit(replica, members, clock.now() - replica.core().config().election_timeout)) return;
  for (const raft::Voter& voter : raft::VoterSet(replica.core().voters())) {
    if (!is_participant(members, voter.key.node) &&
        replica.node().remove_voter(voter.key).rejection == raft::Rejection::none)
      return;
  }
}

bool has_voters_of(const raft::Core& core, const Members& members) {
  const raft::VoterSet& voters = core.voters_at_commit();
  return voters.size() == count_participants(members) &&
         std::ranges::all_of(voters, [&](const raft::Voter& voter) {
           return is_participant(members, voter.key.node);
         });
}

}  // namespace faultline::zookeeper
