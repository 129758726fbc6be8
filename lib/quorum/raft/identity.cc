#include "quorum/raft/identity.h"

#include <algorithm>
#include <vector>

namespace faultline::raft {
namespace {

bool claims(const Process& process, const std::string& address) {
  return !address.empty() && process.address == address;
}

/// Decides about a voter's id at another address, when no other process has that id.
Admission decide_move(const Arrival& arrival) {
  const Process& newcomer = arrival.newcomer;
  // Without a leader no command can confirm a move, so the operator does it in the settings.
  const bool is_confirmed = !arrival.has_leader && claims(newcomer, arrival.configured);
  if (is_confirmed && (newcomer.location == Location::moved || arrival.has_other_history))
    return Admission::admit_at_address;

  // Neither of these can vote. One is an observer, and the other is only reported.
  const bool is_replacement = !arrival.has_voters_directory && arrival.admits_replacement_elsewhere;
  if (is_replacement || arrival.has_other_history) return Admission::admit_elsewhere;
  // The log of a node that has moved does not say where its peers are.
  if (arrival.own_location == Location::moved) return Admission::admit_elsewhere;

  // The leader of a rehearsal is ahead and at home too, but no member names its address.
  const bool is_named = claims(newcomer, arrival.hinted) || claims(newcomer, arrival.configured);
  const bool has_missed_move =
      is_named && !arrival.has_leader && arrival.is_ahead && newcomer.location == Location::at_home;
  return has_missed_move ? Admission::admit_elsewhere : Admission::refuse_unconfirmed_move;
}

}  // namespace

const std::string& Arrival::expected_address() const {
  if (own_location != Location::at_home || logged.empty()) return configured;
  return settings_confirm_moves && !configured.empty() ? configured : logged;
}

Admission decide_admission(const Arrival& arrival) {
  const bool is_expected = arrival.has_voters_id && !arrival.expected_address().empty();
  const bool claims_address = claims(arrival.newcomer, arrival.logged) ||
                              claims(arrival.newcomer, arrival.expected_address());

  if (arrival.answer == Answer::newcomer) return Admission::admit_at_address;
  if (claims_address && arrival.is_from_known_host && !arrival.has_rival)
    return Admission::admit_at_address;
  // A new node would take its history from whichever leader reaches it first.
  const bool is_in_settings =
      !arrival.knows_voters && arrival.settings_confirm_moves && !arrival.configured.empty();
  if ((is_expected || is_in_settings) && !arrival.answer) return Admission::ask_address;
  if (arrival.answer == Answer::other_process) return Admission::refuse_duplicate;

  // A copy of a node without a vote may reach a new leader before its original does.
  if (!arrival.has_voters_id && arrival.is_registered_instead) return Admission::admit_elsewhere;
  if (arrival.has_rival && !arrival.rival_responds) return Admission::ask_rival;
  if (arrival.has_rival && *arrival.rival_responds) return Admission::refuse_duplicate;

  if (claims_address) return Admission::admit_at_address;
  return is_expected ? decide_move(arrival) : Admission::admit_elsewhere;
}

VoterSet with_confirmed_addresses(const VoterSet& voters, NodeId leader,
                                  const std::map<NodeId, Process>& processes,
                                  const std::map<NodeId, std::string>& configured) {
  const auto is = [](Location location) {
    return [location](const auto& node) { return node.second.location == location; };
  };
  const auto address_in_settings = [&](NodeId node) {
    return configured.contains(node) ? configured.at(node) : std::string();
  };

  // A leader that has moved dials only its settings. It must keep doing so until it knows whether
  // the other voters have moved too.
  const bool has_leader_moved = processes.at(leader).location == Location::moved;
  const bool have_all_moved = std::ranges::all_of(processes, is(Location::moved));
  if (has_leader_moved && !have_all_moved && std::ranges::none_of(processes, is(Location::at_home)))
    return voters;

  std::vector<Voter> updated(voters.begin(), voters.end());
  for (Voter& voter : updated) {
    const std::string named = address_in_settings(voter.key.node);
    const auto linked = processes.find(voter.key.node);
    const Process* const process = linked == processes.end() ? nullptr : &linked->second;

    if (have_all_moved) {
      // No old address stays, because a quorum that was copied must never reach its original.
      voter.endpoint = process && !process->address.empty() ? process->address : named;
    } else if (process && claims(*process, named)) {
      if (voter.endpoint.empty() || process->location == Location::moved) voter.endpoint = named;
    }
  }
  return VoterSet(std::move(updated));
}

std::string_view to_string(NodeProblem::Kind kind) {
  switch (kind) {
    case NodeProblem::Kind::lagging_voter: return "lagging_voter";
    case NodeProblem::Kind::stale_address: return "stale_address";
    case NodeProblem::Kind::second_process: return "second_process";
    case NodeProblem::Kind::unconfirmed_move: return "unconfirmed_move";
    case NodeProblem::Kind::wrong_advertised_address: return "wrong_advertised_address";
    case NodeProblem::Kind::unresolved_name: return "unresolved_name";
    case NodeProblem::Kind::sole_voter: return "sole_voter";
    case NodeProblem::Kind::no_quorum_in_settings: return "no_quorum_in_settings";
    case NodeProblem::Kind::different_voters: return "different_voters";
    case NodeProblem::Kind::unusable_settings: return "unusable_settings";
    case NodeProblem::Kind::unprotected: return "unprotected";
  }
  return "quorum_problem";  // A newer program may send other kinds.
}

}  // namespace faultline::raft
