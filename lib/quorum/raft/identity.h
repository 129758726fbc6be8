// These pure functions decide which process is a node: one identity, one process.
//
// A copy of a data directory has the node id, the directory id and the key of its original. If both
// took part, one voter could vote twice, or forget what it has acknowledged. The two differ only in
// their addresses. So a voter is the process that answers at the voter's address in the log, and
// that address changes only when an operator says so.
// Design: docs/internals/design/quorum.md#identity.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "quorum/raft/types.h"

namespace faultline::raft {

/// Whether a process runs at the address that its own data directory has for it.
enum class Location : std::uint8_t {
  unknown,  // The process is still finding out.
  at_home,
  moved,  // The directory was moved or copied, or the address in its log is wrong.
};

/// Something that an operator must know before stopping another node.
struct NodeProblem {
  /// The values are part of the wire format.
  enum class Kind : std::uint8_t {
    lagging_voter,
    stale_address,
    second_process,
    unconfirmed_move,
    // A server finds the following kinds itself (Process::findings).
    wrong_advertised_address,
    unresolved_name,  // `node` is the voter that has the name.
    sole_voter,
    no_quorum_in_settings,
    different_voters,  // This kind and `unprotected` allow stopping a node.
    unusable_settings,
    unprotected,
  };

  Kind kind = Kind::lagging_voter;
  NodeId node;
  std::string what;  // A sentence for the operator.

  bool operator==(const NodeProblem&) const = default;
};

std::string_view to_string(NodeProblem::Kind kind);

/// What a process says about itself to other nodes.
struct Process {
  Incarnation incarnation;
  /// The addresses in the process's own settings, as a text that a restart does not change.
  std::string listeners;
  /// A "host:port" at which the process has found its own quorum port. It may be empty.
  std::string address;
  Location location = Location::unknown;
  /// A term whose leader this process cannot reach at the leader's address in the log, or 0.
  Term unreachable_leader;
  /// One of the processes that this process refuses now. The leader reports it.
  std::optional<NodeProblem> refused{};
  /// What the node's server has found wrong with its own settings. The leader reports it.
  std::vector<NodeProblem> findings{};
  static constexpr std::size_t findings_max = 32;

  bool operator==(const Process&) const = default;
};

/// Who answers at the address that this node has for a voter.
enum class Answer : std::uint8_t { newcomer, other_process, nobody };

/// What a node knows about a process that it has not admitted yet.
struct Arrival {
  Process newcomer;
  /// The node's address in this node's log, and in its settings. Each may be empty.
  std::string logged;
  std::string configured;
  /// The address at which a voter has told this node to find the node as its leader, if any.
  std::string hinted;
  /// Whether the connection comes from the machine that this node knows to have that address. A
  /// claim alone proves little, because a cloned machine resolves its own host name to itself.
  bool is_from_known_host = false;
  bool has_voters_id = false;
  bool has_voters_directory = false;
  bool is_ahead = false;           // The newcomer has committed entries that this node lacks.
  bool has_other_history = false;  // None of its messages would reach the core (history.h).
  /// Another process with this node id has an open link, and the newcomer is not its restart.
  bool has_rival = false;
  /// The newcomer has the address with which the node has registered, and the rival does not.
  bool is_registered_instead = false;

  // The state of this node.
  Location own_location = Location::at_home;
  bool has_leader = false;
  bool knows_voters = true;             // False until a new node has copied the start of the log.
  bool settings_confirm_moves = false;  // See quorum::NodeConfig for this and the next member.
  bool admits_replacement_elsewhere = true;

  // The evidence that the driver has gathered so far.
  std::optional<Answer> answer;
  std::optional<bool> rival_responds;

  /// Returns the address at which the voter must answer. It is empty if none is known.
  const std::string& expected_address() const;
};

enum class Admission : std::uint8_t {
  ask_address,  // Fill in Arrival::answer, and decide again.
  ask_rival,    // Fill in Arrival::rival_responds, and decide again.
  admit_at_address,
  /// The process takes part, but is not known to be at a voter's address. So it cannot lock this
  /// node out (other_histories.h).
  admit_elsewhere,
  refuse_duplicate,
  refuse_unconfirmed_move,
};

/// A process that restarts on its machine is admitted without a question, or as soon as it answers.
Admission decide_admission(const Arrival& arrival);

/// Returns the voters with the addresses that the leader should write into the log.
///
/// `processes` has the leader and the voters with an open link. `configured` has the
/// addresses in the leader's settings.
VoterSet with_confirmed_addresses(const VoterSet& voters, NodeId leader,
                                  const std::map<NodeId, Process>& processes,
                                  const std::map<NodeId, std::string>& configured);

}  // namespace faultline::raft
