#include "zookeeper/server/membership.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "zookeeper/catalog/bugs.h"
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

/// Returns the participants that follow this leader without a vote.
std::vector<raft::ReplicaKey> waiting_for_vote(const raft::Core& core, const Members& members,
                                               Time heard_since) {
  std::vector<raft::ReplicaKey> waiting;
  for (const auto& [key, peer] : std::get<raft::Leader>(core.role()).peers) {
    const bool is_caught_up = peer.heard >= heard_since && peer.match >= core.log().base().index;
    if (is_participant(members, key.node) && !core.voters().contains(key) && is_caught_up)
      waiting.push_back(key);
  }
  return waiting;
}

/// Returns the address for the server's entry in the log, if the server answers at its address in
/// the configuration. This server's file only fills in for a wildcard, because the file may be
/// older than a reconfig. Suspends.
std::optional<std::string> confirmed_address(quorum::Node& node, const raft::ReplicaKey& key,
                                             const Endpoint& member) {
  const quorum::NodeConfig& config = node.config();
  if (!is_wildcard(member)) {
    if (!node.check_address(key, member)) return std::nullopt;
    return config.settings_confirm_moves ? "" : to_string(member);
  }

  const auto own_line = config.bootstrap.find(key.node);
  if (own_line == config.bootstrap.end()) return std::nullopt;
  return node.check_address(key, own_line->second) ? std::optional<std::string>("") : std::nullopt;
}

/// Starts to make one recently heard participant a voter. If that server is already a voter with an
/// older directory, removes the old voter first. Suspends. Returns whether a change has started.
bool admit(Replica& replica, const Members& members, Time heard_since) {
  quorum::Node& node = replica.node();
  for (const raft::ReplicaKey& key : waiting_for_vote(node.core(), members, heard_since)) {
    const std::optional<std::string> address =
        confirmed_address(node, key, members.at(key.node.value()).address);
    // The leader or the configuration may have changed during the check.
    if (!replica.is_active_leader() || replica.state().configuration().members != members)
      return true;
    if (!address) continue;

    const raft::Voter* const former = node.core().voters().find(key.node);
    if (former == nullptr) {
      if (node.add_voter({key, *address}).rejection == raft::Rejection::none) return true;
    } else if (former->key != node.core().self() && former->key != key) {
      if (node.remove_voter(raft::ReplicaKey(former->key)).rejection != raft::Rejection::none)
        continue;
      reachable(probes::voter_replaced);
      return true;
    }
  }
  return false;
}

}  // namespace

Members at_current_addresses(const Members& members, const raft::VoterSet& voters,
                             const Members& in_file) {
  Members current = members;
  const auto take_line_from_file = [&](std::int32_t id) {
    current[id] = in_file.at(id);
    current[id].is_observer = members.at(id).is_observer;
  };

  bool has_voter_stayed = false;
  for (const raft::Voter& voter : voters) {
    const std::int32_t id = voter.key.node.value();
    const Result<Endpoint> logged = parse_endpoint(voter.endpoint);
    if (!logged || is_wildcard(*logged) || !members.contains(id)) continue;
    if (*logged == members.at(id).address) {
      has_voter_stayed = true;
    } else if (in_file.contains(id) && in_file.at(id).address == *logged) {
      take_line_from_file(id);
    } else {
      current[id].address = *logged;
    }
  }
  if (has_voter_stayed || current == members) return current;

  // The whole ensemble has moved, so the file is newer than the configuration.
  for (const auto& [id, member] : members) {
    if (voters.find(raft::NodeId(id)) == nullptr && in_file.contains(id)) take_line_from_file(id);
  }
  return current;
}

void reconcile_members(Replica& replica, const ServerConfig& config, const Clock& clock) {
  if (config.members.empty()) return;
  const Members members = replica.state().configuration().members;
  // If reconfig is enabled, the configuration files define only the initial members.
  Members wanted = members;
  if (members.empty() || (!config.is_reconfig_enabled && differs(members, config.members))) {
    wanted = config.members;
  } else if (config.is_reconfig_enabled) {
    wanted = at_current_addresses(members, replica.core().voters_at_commit(), config.members);
  }
  if (wanted != members) {
    const std::string text = to_string(Configuration{wanted});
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

bool waits_for_vote(const Replica& replica, const ServerConfig& config) {
  // Known bug: a server with a new disk looks ready, so the operator stops the next one.
  if (bug(bugs::ready_before_voting)) return false;
  const raft::Core& core = replica.core();
  const Members logged = replica.state().configuration().members;
  return is_participant(logged.empty() ? config.members : logged, core.self().node) &&
         !core.voters_at_commit().contains(core.self());
}

bool has_voters_of(const raft::Core& core, const Members& members) {
  const raft::VoterSet& voters = core.voters_at_commit();
  return voters.size() == count_participants(members) &&
         std::ranges::all_of(voters, [&](const raft::Voter& voter) {
           return is_participant(members, voter.key.node);
         });
}

}  // namespace faultline::zookeeper
