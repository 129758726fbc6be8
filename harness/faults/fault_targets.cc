// Finds the nodes that a fault hits, and the peers at the other end of its links.
#include <algorithm>

#include "harness/faults/nemesis.h"
#include "harness/scenario/sampling.h"

namespace faultline::harness {

/// Returns whether `word` stands for one node of a set, which sampling has left to the nemesis.
bool Nemesis::is_unpicked(const std::string& word) const {
  const NodeSet* set = find_set(topology_, word);
  return set != nullptr && !set->means_all;
}

/// Picks as sampling would have, but prefers the nodes that run. Requires: there is a node.
const std::string& Nemesis::pick(const FaultSpec& fault, std::string_view end,
                                 const NodeNames& nodes) const {
  NodeNames running = nodes;
  std::erase_if(running,
                [this](const std::string& name) { return !world_.is_running(id_of(name)); });
  const RandomStream random = fault_source(seed_, fault.id).stream(end);
  return *std::ranges::find(nodes, pick_name(random, running.empty() ? nodes : running));
}

void Nemesis::inject_on_targets(std::size_t index) {
  const FaultSpec& fault = scenario_.faults[index];
  if (!has_target(fault.kind, fault) || (!fault.node.empty() && !is_unpicked(fault.node)))
    return inject_on(index, targets_of(fault));

  NodeNames left = fault.node.empty() ? topology_.usual_victims : nodes_called(fault.node);
  std::erase(left, fault.peer);
  if (find_role(topology_, fault.peer) != nullptr) {
    if (const NodeNames peers = nodes_called(fault.peer); peers.size() == 1)
      std::erase(left, peers.front());
  }
  while (!left.empty() && !ceased_ && !active_[index].has_begun && !active_[index].hold) {
    const std::string name = pick(fault, "node", left);
    std::erase(left, name);
    inject_on(index, {name});
  }
}

void Nemesis::resolve_peers(std::size_t index, const NodeNames& targets) {
  const FaultSpec& fault = scenario_.faults[index];
  std::optional<NodeNames>& peers = active_[index].peers;
  const bool is_one = is_unpicked(fault.peer) && !means_all_peers(topology_, fault);
  if (!is_one && find_role(topology_, fault.peer) == nullptr) return;

  peers = nodes_called(fault.peer);
  if (!is_one) return;
  for (const std::string& target : targets) std::erase(*peers, target);
  if (!peers->empty()) peers = NodeNames{pick(fault, "peer", *peers)};
}

std::vector<std::string> Nemesis::targets_of(const FaultSpec& fault) const {
  // A fault without a target node is injected once, for all nodes.
  if (!has_target(fault.kind, fault)) return {topology_.servers.front()};
  return nodes_called(fault.node);
}

NodeNames Nemesis::nodes_called(const std::string& word) const {
  if (const NodeSet* set = find_set(topology_, word)) return set->nodes;
  if (role_in(word).starts_with(actor_of)) {
    const auto last = actors_.find(role_in(word));
    return last == actors_.end() ? NodeNames() : NodeNames{last->second};
  }
  return find_role(topology_, word) != nullptr ? deployment_.resolve(role_in(word))
                                               : NodeNames{word};
}

bool Nemesis::affected(const Active& active, const std::string& node) {
  return std::find(active.nodes.begin(), active.nodes.end(), node) != active.nodes.end();
}

/// Returns whether `node` is at the other end of the links that the fault affects. By default,
/// nodes in the targeted rack or list are not peers of each other.
bool Nemesis::is_peer(const FaultSpec& fault, const Active& active, const std::string& node) const {
  if (active.peers) return std::ranges::count(*active.peers, node) > 0;
  if (fault.peer.empty() || means_all_peers(topology_, fault)) {
    const NodeSet* affected = find_set(topology_, fault.node);
    if (affected != nullptr && affected->is_one_location &&
        std::ranges::count(affected->nodes, node) > 0)
      return false;
  }
  if (fault.peer.empty() || fault.peer == node) return true;
  const NodeSet* set = find_set(topology_, fault.peer);
  return set != nullptr && std::ranges::count(set->nodes, node) > 0;
}

std::vector<sim::NodeId> Nemesis::peers_of(const FaultSpec& fault, const Active& active,
                                           const std::string& name) const {
  std::vector<sim::NodeId> peers;
  for (const auto& [other, id] : nodes_) {
    if (other != name && is_peer(fault, active, other)) peers.push_back(id);
  }
  return peers;
}

}  // namespace faultline::harness
