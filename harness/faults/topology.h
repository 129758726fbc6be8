// Topology describes the nodes of a scenario. A fault can select its target in four ways:
//
// - A name, such as "broker-0", means that node.
// - A list, such as "broker-0, broker-3", means each listed node.
// - A set, such as "clients", means one member, which the seed picks. "all servers" means every
//   server, and "some servers" means any number of them.
// - A role, such as "leader of orders-0", means the node that has the role when the fault is
//   injected. The deployment resolves roles.
//
// A sampled scenario leaves roles unresolved, because the same run resolves them to the same nodes.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

using NodeNames = std::vector<std::string>;

struct NodeSet {
  std::string word;
  NodeNames nodes;
  bool means_all = false;  // If false, the word means one of the nodes.
  /// True for a rack or a list. A fault that cuts such a set off from the other nodes keeps the
  /// links within the set.
  bool is_one_location = false;
  bool means_all_as_peer = false;  // As a `peer` the word means all other nodes of the set.
};

struct NodeRole {
  /// The role's name, such as "primary". If it ends with " of ", as in "leader of ", another name
  /// follows.
  std::string word;
  NodeNames holders{};  // The nodes that can have the role. Empty means any server.
  /// If true, a fault waits until a node has the role. Otherwise a fault that finds no such node is
  /// skipped.
  bool awaited = false;
  /// Returns why no node can ever have the role, or an empty string if a node can. `name` is the
  /// name after the role's word. May be null.
  std::function<std::string(std::string_view name)> why_vacant{};
};

/// A topology may hold references to the scenario from which it was made.
struct Topology {
  NodeNames servers;
  NodeNames clients{};
  std::vector<NodeRole> roles{};
  std::vector<NodeSet> sets{};  // The sets always include "servers", "all servers" and "clients".
  /// A fault that names no node hits one of these nodes. Empty means any server.
  NodeNames usual_victims{};
  NodeNames internal{};  // The servers that no client connects to.
  /// The clients that are unmodified programs. They accept `stop`, `wipe` and the is_of_program()
  /// faults.
  NodeNames programs{};
  /// The faults that Deployment::on_fault() injects (needs_system()).
  std::vector<FaultKind> own_faults{};
  /// Paths of the files that servers may have, where 0 stands for any number. A fault's `path` must
  /// match one of them. An empty list allows any path.
  std::vector<std::string> files{};
  /// The nodes of the harness that only read. No fault hits them, and what happens to their
  /// messages explains no failure.
  NodeNames observers{};
  /// The names of the scenario's actions, which a fault's `when` can wait for (Run::announce()).
  NodeNames actions{};
  /// The probes that the scenario defines for its programs, besides those of the Catalog.
  std::vector<std::string> probes{};
  std::map<std::string, NodeNames> commands{};  // The nodes that have each action of a `command`.
  /// Whether the servers are unmodified programs. Their fault model is unknown, so their clients
  /// are checked after the faults of an operator too.
  bool has_server_programs = false;
  std::vector<NodeNames> nodes_of_programs{};  // The nodes of each of those programs.
  bool has_episodes = false;
  bool has_turns = false;  // The deployment calls Run::begin_turn().
};

/// Targets for a fault that waits for a probe. `actor` is the node that reached the probe, and
/// `subject` is the other server that the probe is about.
inline constexpr std::string_view actor = "actor";
inline constexpr std::string_view subject = "subject";

/// The role of the node that has reached one of Topology::probes last.
inline constexpr std::string_view actor_of = "actor of ";

/// The word of the set of clients that leave their groups in good order under the fault `stop`.
inline constexpr std::string_view all_members = "members";

/// The target word for a random subset of the servers, which the seed picks.
inline constexpr std::string_view some_servers = "some servers";

/// The target word of a rolling family of episodes, which hits each server once, one at a time.
inline constexpr std::string_view each_server = "each server";

/// Returns the topology of the scenario's system, with defaults for whatever the system left out.
Topology topology_of(const Scenario& scenario);

/// Adds a NodeSet for each list of nodes in `fault`. topology_of() does so for all but the steps.
void add_lists(Topology& topology, const FaultParameters& fault);

/// Splits a list of nodes into names. Returns only `word` if it is not a list.
NodeNames names_in_list(std::string_view word);

/// These return nullptr if no set or role has that name. A role may be written with "the" in front.
const NodeSet* find_set(const Topology& topology, std::string_view word);
const NodeRole* find_role(const Topology& topology, std::string_view word);
/// Returns `word` without a leading "the".
std::string_view role_in(std::string_view word);

/// Returns whether the fault's `peer` is a set that stands for all of its other nodes.
bool means_all_peers(const Topology& topology, const FaultSpec& fault);

/// Returns whether the fault is deferred until a probe is reached or a node takes the target role.
bool waits_for_target(const Topology& topology, const FaultParameters& fault);

}  // namespace faultline::harness
