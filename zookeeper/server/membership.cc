#include "zookeeper/server/membership.h"

#include <algorithm>
#include <functional>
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
/// the configuration. With reconfig, this server's file only fills in for a wildcard, because the
/// file may be older than a reconfig. Without it, the file may have its own name for the server.
/// Suspends.
std::optional<std::string> confirmed_address(quorum::Node& node, const raft::ReplicaKey& key,
                                             const Endpoint& member) {
  const quorum::NodeConfig& config = node.config();
  if (!is_wildcard(member)) {
    if (node.check_address(key, member))
      return config.settings_confirm_moves ? "" : to_string(member);
    if (!config.settings_confirm_moves) return std::nullopt;
  }

  const auto own_line = config.bootstrap.find(key.node);
  if (own_line == config.bootstrap.end() || own_line->second == member) return std::nullopt;
  return node.check_address(key, own_line->second) ? std::optional<std::string>("") : std::nullopt;
}

/// Repeats a change of the voters until they have responded to it, or the leader refuses it. The
/// next round could come too late for those responses, because a check of an address may take
/// seconds. Suspends. Returns whether the change has started.
bool change_voters(Replica& replica, const Members& members, const Clock& clock,
                   const std::function<raft::ProposalOutcome()>& propose) {
  while (replica.is_active_leader() && replica.state().configuration().members == members) {
    const raft::Rejection rejection = propose().rejection;
    if (rejection != raft::Rejection::awaiting_responses) return rejection == raft::Rejection::none;
    // The responses count only for an election timeout, which may be shorter than this pause.
    const Duration pause = std::min<Duration>(20ms, replica.core().config().heartbeat_interval);
    if (!sleep_until(after(clock.now(), pause))) break;
  }
  return false;
}

/// Starts to make one recently heard participant a voter. If that server is already a voter with an
/// older directory, removes the old voter first. Suspends. Returns whether a change has started.
bool admit(Replica& replica, const Members& members, const Clock& clock) {
  quorum::Node& node = replica.node();
  const Time heard_since = clock.now() - node.core().config().election_timeout;
  for (const raft::ReplicaKey& key : waiting_for_vote(node.core(), members, heard_since)) {
    const std::optional<std::string> address =
        confirmed_address(node, key, members.at(key.node.value()).address);
    // The leader or the configuration may have changed during the check.
    if (!replica.is_active_leader() || replica.state().configuration().members != members)
      return true;
    if (!address) continue;

    const raft::Voter* const former = node.core().voters().find(key.node);
    if (former == nullptr) {
      if (change_voters(replica, members, clock, [&] { return node.add_voter({key, *address}); }))
        return true;
    } else if (former->key != node.core().self() && former->key != key) {
      const raft::ReplicaKey lost = former->key;
      if (!change_voters(replica, members, clock, [&] { return node.remove_voter(lost); }))
        continue;
      reachable(probes::voter_replaced);
      return true;
    }
  }
  return false;
}

/// Returns what /zookeeper/config should say instead of `logged`.
Members wanted_members(const raft::Core& core, const Members& logged, const ServerConfig& config,
                       const MemberFiles& files) {
  // Known bug: an outdated file removes voters as soon as its server leads.
  if (bug(bugs::leaders_file_decides) && !config.is_reconfig_enabled) return config.members;

  ServerIds voters;
  for (const raft::Voter& voter : core.voters()) voters.insert(voter.key.node.value());
  if (const std::optional<Members> agreed = agreed_members(logged, voters, files)) return *agreed;

  // If reconfig is enabled, the files define only the first members.
  const bool is_first_file =
      config.is_reconfig_enabled || participants_of(config.members) == voters;
  if (logged.empty()) return is_first_file ? config.members : logged;
  if (!config.is_reconfig_enabled) return logged;
  return at_current_addresses(logged, core.voters_at_commit(), config.members);
}

/// Removes one voter that is no participant. It stays for as long as a participant that should
/// replace it has no vote, if the ensemble would otherwise not survive a crash.
void dismiss(Replica& replica, const Members& members, const Clock& clock) {
  constexpr std::size_t voters_for_one_crash = 3;
  const raft::VoterSet voters = replica.core().voters();
  if (voters.size() <= std::min(count_participants(members), voters_for_one_crash)) return;

  for (const raft::Voter& voter : voters) {
    if (!is_participant(members, voter.key.node) && change_voters(replica, members, clock, [&] {
          return replica.node().remove_voter(voter.key);
        }))
      return;
  }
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

void reconcile_members(Replica& replica, const ServerConfig& config, const MemberFiles& files,
                       const Clock& clock) {
  if (config.members.empty()) return;
  const Members members = replica.state().configuration().members;
  const Members wanted = wanted_members(replica.core(), members, config, files);
  if (wanted != members) {
    const std::string text = to_string(Configuration{wanted});
    return replica.propose_once({{.kind = Command::Kind::configure,
                                  .time_ms = to_unix_ms(clock.wall_now()),
                                  .text = text}});
  }

  if (!admit(replica, members, clock)) dismiss(replica, members, clock);
}

bool majority_answers(Tasks& tasks, quorum::Node& node, const Members& members) {
  std::size_t missing = count_participants(members) / 2 + 1;
  TaskGroup asking(tasks);
  for (const std::int32_t id : participants_of(members)) {
    asking.spawn("inquiry", [&, id] {
      const raft::NodeId peer(id);
      const Endpoint address = node.endpoint_of(peer).value_or(members.at(id).address);
      const bool answers =
          peer == node.core().self().node || node.check_address({peer, {}}, address);
      if (answers && missing > 0 && --missing == 0) asking.cancel();
    });
  }
  asking.join();
  return missing == 0;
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
