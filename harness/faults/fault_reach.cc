#include "harness/faults/fault_reach.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "harness/system.h"

namespace faultline::harness {
namespace {

using NodeSpan = std::span<const std::string>;

bool is_among(const NodeNames& names, const std::string& node) {
  return std::ranges::find(names, node) != names.end();
}

bool hits_clients(FaultKind kind) {
  const bool of_disk = kind >= FaultKind::sync_error && kind <= FaultKind::lying_flush;
  return !of_disk && !is_of_operator(kind) && !is_of_server_program(kind) &&
         kind != FaultKind::stop && kind != FaultKind::wipe && kind != FaultKind::rename_host;
}

template <class T>
bool is_nothing(const std::optional<Range<T>>& range) {
  return range && range->low == T{} && range->high == T{};
}

std::optional<Miss> miss_of_values(const FaultParameters& fault) {
  if (fault.share && fault.share->numerator == 0)
    return Miss{"share", "a share of 0 affects nothing"};
  if (is_nothing(fault.lasts)) return Miss{"for", "a fault with a duration of 0 affects nothing"};
  if (is_nothing(fault.latency)) return Miss{"latency", "an added delay of 0s is not a fault"};
  if (is_nothing(fault.by)) return Miss{"by", "a clock that jumps by 0s does not jump"};
  if (is_nothing(fault.ppm)) return Miss{"ppm", "a clock that is off by 0 is not a fault"};
  return std::nullopt;
}

/// Returns all nodes that `word` can refer to in a run. The result is empty if there is no such
/// node.
NodeSpan nodes_meant_by(const Topology& topology, const std::string& word) {
  if (word.empty()) return topology.usual_victims;
  if (word == actor || word == subject) return topology.servers;
  if (const NodeSet* set = find_set(topology, word)) return set->nodes;
  if (const NodeRole* role = find_role(topology, word)) return role->holders;
  return is_among(topology.servers, word) || is_among(topology.clients, word) ? NodeSpan(&word, 1)
                                                                              : NodeSpan();
}

std::string no_such_node(const std::string& word) {
  return word == "clients" ? "there are no clients" : "there is no node '" + word + "'";
}

std::optional<Miss> miss_of_node(const Topology& topology, FaultKind kind,
                                 const std::string& node) {
  const NodeSpan affected = nodes_meant_by(topology, node);
  if (affected.empty()) return Miss{"node", no_such_node(node)};
  const auto is_client = [&](const std::string& name) { return is_among(topology.clients, name); };
  if (std::ranges::any_of(affected, is_client) && !std::ranges::all_of(affected, is_client))
    return Miss{"node", "a list must have only servers or only clients: write two faults"};

  const bool is_program = is_among(topology.programs, affected.front());
  const bool is_late = kind == FaultKind::late_thread && !topology.has_server_programs;
  if ((is_of_program(kind) || is_late) && !is_program)
    return Miss{"node", "'" + std::string(info_of(kind).name) +
                            "' applies to programs only: set node = \"clients\""};
  const bool suits_program =
      is_program && (kind == FaultKind::stop || kind == FaultKind::wipe || is_late);
  const NodeSet* const members = find_set(topology, std::string(all_members));
  if (kind == FaultKind::stop && is_client(affected.front()) && !is_program) {
    const auto is_member = [&](const std::string& name) { return is_among(members->nodes, name); };
    if (members == nullptr || !std::ranges::all_of(affected, is_member))
      return Miss{"node",
                  "of the clients, 'stop' applies only to the members of groups: use 'kill'"};
  } else if (is_client(affected.front()) && !hits_clients(kind) && !suits_program) {
    return Miss{
        "node",
        "'" + std::string(info_of(kind).name) +
            "' applies to servers only: the disks and addresses of clients are not under test"};
  }

  const NodeRole* role = find_role(topology, node);
  if (role == nullptr || !role->why_vacant) return std::nullopt;
  std::string reason = role->why_vacant(role_in(node).substr(role->word.size()));
  return reason.empty() ? std::nullopt : std::optional(Miss{"node", std::move(reason)});
}

/// Servers connect to each other, and clients connect only to non-internal servers.
bool are_connected(const Topology& topology, const std::string& node, const std::string& peer) {
  if (node == peer) return false;
  const bool node_is_client = is_among(topology.clients, node);
  if (node_is_client == is_among(topology.clients, peer)) return !node_is_client;
  return !is_among(topology.internal, node_is_client ? peer : node);
}

std::optional<Miss> miss_of_peer(const Topology& topology, const FaultParameters& fault) {
  const NodeSpan affected = nodes_meant_by(topology, fault.node);
  const NodeSpan peers =
      fault.peer.empty() ? NodeSpan(topology.servers) : nodes_meant_by(topology, fault.peer);
  if (peers.empty()) return Miss{"peer", no_such_node(fault.peer)};
  if (const NodeRole* role = find_role(topology, fault.peer)) {
    std::string reason =
        role->why_vacant ? role->why_vacant(role_in(fault.peer).substr(role->word.size())) : "";
    if (role->awaited) reason = "a fault can wait only for its node, and not for its peer";
    if (!reason.empty()) return Miss{"peer", std::move(reason)};
  }

  bool others = false;
  for (const NodeSpan some :
       {peers, fault.peer.empty() ? NodeSpan(topology.clients) : NodeSpan()}) {
    for (const std::string& node : affected) {
      for (const std::string& peer : some) {
        if (are_connected(topology, node, peer)) return std::nullopt;
        others = others || node != peer;
      }
    }
  }

  if (!others)
    return Miss{"peer", "'" + affected.front() + "' has no link to itself: name another node"};
  const bool node_is_client = is_among(topology.clients, affected.front());
  if (node_is_client && is_among(topology.clients, peers.front()))
    return Miss{"peer", "clients do not talk to each other"};
  return Miss{"peer",
              "clients do not talk to " + (node_is_client ? peers.front() : affected.front())};
}

std::optional<Miss> miss_of_groups(const Topology& topology, const NodeGroups& stated) {
  std::vector<NodeNames> groups;
  NodeNames placed;  // The nodes that are certainly in an earlier group.
  for (const NodeGroups::Group& group : stated.groups) {
    NodeNames& nodes = groups.emplace_back();
    for (const std::string& member : names_in_list(group.members)) {
      const NodeRole* role = find_role(topology, member);
      if (role != nullptr && role->why_vacant) {
        std::string reason = role->why_vacant(role_in(member).substr(role->word.size()));
        if (!reason.empty()) return Miss{"groups", std::move(reason)};
      }
      for (const std::string& node : nodes_meant_by(topology, member)) {
        if (is_among(placed, node)) continue;
        nodes.push_back(node);
        if (role == nullptr) placed.push_back(node);
      }
    }
  }

  for (std::size_t i = 0; i < groups.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      for (const std::string& node : groups[i]) {
        const auto is_cut = [&](const auto& peer) { return are_connected(topology, node, peer); };
        if (std::ranges::any_of(groups[j], is_cut)) return std::nullopt;
      }
    }
  }
  return Miss{"groups", "no node talks to a node of another group, so nothing would be cut"};
}

// Replaces each number in `path` with 0, because file names contain arbitrary offsets, epochs and
// indices.
std::string with_zeros_for_numbers(std::string_view path) {
  std::string text;
  for (const char c : path) {
    if (c < '0' || c > '9') {
      text += c;
    } else if (text.empty() || text.back() != '0') {
      text += '0';
    }
  }
  return text;
}

std::optional<Miss> miss_of_path(const Topology& topology, const std::string& path) {
  if (path.empty() || topology.files.empty()) return std::nullopt;
  const std::string wanted = with_zeros_for_numbers(path);
  std::vector<std::string_view> known;
  for (const std::string_view file : topology.files) {
    if (with_zeros_for_numbers(file).find(wanted) != std::string::npos) return std::nullopt;
    const std::size_t slash = file.find('/');
    for (const std::string_view part : {file.substr(0, slash), file.substr(slash + 1)}) {
      if (std::ranges::count(known, part) == 0) known.push_back(part);
    }
  }
  return Miss{"path", "no file of a server has this text in its path: " +
                          unknown_word("path", path, known)};
}

std::optional<Miss> miss_of_action(const Topology& topology, const FaultParameters& fault) {
  const auto command = topology.commands.find(fault.action);
  if (command == topology.commands.end()) {
    std::vector<std::string_view> known;
    for (const auto& [name, nodes] : topology.commands) known.push_back(name);
    return Miss{"action", known.empty() ? "no server has `actions`"
                                        : unknown_word("action", fault.action, known)};
  }
  if (fault.node == actor || find_role(topology, fault.node) != nullptr) return std::nullopt;
  for (const std::string& node : nodes_meant_by(topology, fault.node)) {
    if (!is_among(command->second, node))
      return Miss{"node", node + " has no action '" + fault.action + "': name another node"};
  }
  return std::nullopt;
}

}  // namespace

std::optional<Miss> miss_of(const System& system, const Topology& topology, FaultKind kind,
                            const FaultParameters& fault) {
  const FaultInfo& info = info_of(kind);
  if (needs_system(kind) && std::ranges::count(topology.own_faults, kind) == 0)
    return Miss{
        "kind",
        "'" + std::string(info.name) +
            "' needs the help of the system under test, which offers none in this scenario"};
  if (std::optional<Miss> found = miss_of_values(fault)) return found;
  if (!fault.groups.empty()) return miss_of_groups(topology, fault.groups);
  if (!info.takes_node) return std::nullopt;

  const Probe* probe = fault.node == actor ? system.catalog().find_probe(fault.when) : nullptr;
  FaultParameters targeted = fault;
  if (probe != nullptr && probe->on_client) targeted.node = "clients";
  if (std::optional<Miss> found = miss_of_node(topology, kind, targeted.node)) return found;

  if (runs_action(kind)) return miss_of_action(topology, fault);
  if (kind == FaultKind::copy_directory) {
    const NodeSpan sources = nodes_meant_by(topology, fault.peer);
    if (!sources.empty() && is_among(topology.clients, sources.front()))
      return Miss{"peer", "only servers have a directory"};
    if (topology.servers.size() == 1) return Miss{"peer", "there is no other server"};
  }
  if (info.takes_peer) return miss_of_peer(topology, targeted);
  return info.takes_path ? miss_of_path(topology, fault.path) : std::nullopt;
}

bool can_hit_real_servers(FaultKind kind) {
  return kind == FaultKind::kill || kind == FaultKind::stop || kind == FaultKind::pause ||
         (kind >= FaultKind::partition && kind <= FaultKind::slow_network);
}

std::string simulated_part(const Scenario& scenario, const Topology& topology, FaultKind kind,
                           const FaultParameters& fault) {
  const std::string_view name = info_of(kind).name;
  if (!can_hit_real_servers(kind)) return std::string(name);

  const System& system = *scenario.system;
  for (const std::string& when : {fault.when, fault.release_when}) {
    const Probe* const probe = system.catalog().find_probe(when);
    if (probe != nullptr && !system.targeting().can_reach(*probe, scenario))
      return fmt::format("{} at the probe {}", name, when);
  }
  // The simulator could hit this target, or else the scenario would have been refused.
  if (miss_of(system, topology, kind, fault))
    return fault.node.empty() ? std::string(name) : fmt::format("{} of {}", name, fault.node);
  return {};
}

}  // namespace faultline::harness
