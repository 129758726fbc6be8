// Topology: the nodes of a scenario, and the words by which a fault names them.
//
//   a name     "broker-0"
//   a list     "broker-0, broker-3" means each of them
//   a set      "clients" means one of the clients, which the seed picks before the run. "all servers" means each of them,
//              and "some servers" any number of them
//   a role     "leader of orders-0". The deployment says who has it at the moment when the fault strikes
//
// A drawn scenario keeps roles as they are: the same run finds the same nodes.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

using NodeNames = std::vector<std::string>;

struct NodeSet {
  std::string word;
  NodeNames nodes;
  bool means_all = false;     // else one of them
  bool is_one_place = false;  // a rack or a list: a fault that cuts it off from the other nodes leaves its own links alone
};

struct NodeRole {
  std::string word;      // "primary". If it ends with " of ", a name follows: "leader of "
  NodeNames holders{};   // the nodes that can have it; none: any server
  bool awaited = false;  // a fault waits until a node has it. Else a fault that finds no such node is left out
  /// Why no node can ever have the role, given the name that follows its word; empty if one can. May be null.
  std::function<std::string(std::string_view name)> why_vacant{};
};

/// It may refer to the scenario from which it was made.
struct Topology {
  NodeNames servers;
  NodeNames clients{};
  std::vector<NodeRole> roles{};
  std::vector<NodeSet> sets{};          // "servers", "all servers" and "clients" are always there
  NodeNames usual_victims{};            // a fault that names no node strikes one of them; none: any server
  NodeNames internal{};                 // servers to which no client connects
  NodeNames programs{};                 // clients that are unmodified programs: they take `stop`, `wipe` and is_of_program()
  std::vector<FaultKind> own_faults{};  // those that Deployment::on_fault() carries out (needs_system())
  /// Paths of the files that servers may have, with 0 for any number. A fault's `path` must match one. None: any path.
  std::vector<std::string> files{};
};

/// Of a fault that waits for a probe: the node that has reached it, and the other server that the probe is about.
inline constexpr std::string_view actor = "actor";
inline constexpr std::string_view subject = "subject";

/// The set from which the seed picks a list.
inline constexpr std::string_view some_servers = "some servers";

/// The topology of the scenario's system, with what it has left out filled in.
Topology topology_of(const Scenario& scenario);

/// The names in a list of nodes; only `word` itself if it is no list.
NodeNames names_in_list(std::string_view word);

/// nullptr if the word is no such thing. A role may be written with "the" in front.
const NodeSet* find_set(const Topology& topology, std::string_view word);
const NodeRole* find_role(const Topology& topology, std::string_view word);
/// `word` without "the" in front.
std::string_view role_in(std::string_view word);

/// Whether a fault that is due waits for a probe or a role.
bool waits_for_target(const Topology& topology, const FaultParameters& fault);

}  // namespace faultline::harness
