#include "harness/faults/topology.h"

#include <algorithm>

#include "base/text.h"
#include "harness/system.h"

namespace faultline::harness {

// Listed nodes that do not exist are dropped, because a seed may sample fewer servers than the list
// has.
void add_lists(Topology& topology, const FaultParameters& fault) {
  for (const std::string* word : {&fault.node, &fault.peer}) {
    if (word->find(',') == std::string::npos || find_set(topology, *word) != nullptr) continue;
    NodeNames nodes;
    for (const std::string& name : names_in_list(*word)) {
      const bool exists =
          std::ranges::count(topology.servers, name) + std::ranges::count(topology.clients, name) >
          0;
      if (exists && std::ranges::count(nodes, name) == 0) nodes.push_back(name);
    }
    topology.sets.push_back(
        {*word, std::move(nodes), /*means_all=*/true, /*is_one_location=*/true});
  }
}

NodeNames names_in_list(std::string_view word) {
  NodeNames names;
  for (const std::string_view name : list_items(word, ",")) names.emplace_back(name);
  return names;
}

Topology topology_of(const Scenario& scenario) {
  Topology topology = scenario.system->topology(scenario);
  topology.has_episodes = has_episodes(scenario);
  topology.sets.push_back(
      {.word = "servers", .nodes = topology.servers, .means_all_as_peer = true});
  topology.sets.push_back({"all servers", topology.servers, true});
  topology.sets.push_back({std::string(some_servers), topology.servers});
  if (topology.has_episodes) topology.sets.push_back({std::string(each_server), topology.servers});
  topology.sets.push_back({"clients", topology.clients});
  for (const FaultSpec& fault : scenario.faults) add_lists(topology, fault);
  for (const auto& [name, family] : scenario.chaos.families) add_lists(topology, family);
  if (topology.usual_victims.empty()) topology.usual_victims = topology.servers;
  if (!topology.probes.empty()) {
    const auto why_vacant = [known = topology.probes](std::string_view name) {
      return std::ranges::count(known, name) > 0
                 ? std::string()
                 : unknown_word("probe", name, {known.begin(), known.end()});
    };
    topology.roles.push_back({.word = std::string(actor_of), .why_vacant = why_vacant});
  }
  for (NodeRole& role : topology.roles) {
    if (role.holders.empty()) role.holders = topology.servers;
  }
  return topology;
}

const NodeSet* find_set(const Topology& topology, std::string_view word) {
  const auto found = std::ranges::find(topology.sets, word, &NodeSet::word);
  return found == topology.sets.end() ? nullptr : &*found;
}

std::string_view role_in(std::string_view word) {
  return word.starts_with("the ") ? word.substr(4) : word;
}

const NodeRole* find_role(const Topology& topology, std::string_view word) {
  const auto found =
      std::ranges::find_if(topology.roles, [word = role_in(word)](const NodeRole& role) {
        return role.word.ends_with(" of ") ? word.starts_with(role.word) : word == role.word;
      });
  return found == topology.roles.end() ? nullptr : &*found;
}

// A directory is copied from one server, but "servers" leaves that choice to the nemesis.
bool means_all_peers(const Topology& topology, const FaultSpec& fault) {
  const NodeSet* set = find_set(topology, fault.peer);
  return set != nullptr && set->means_all_as_peer &&
         (fault.kind != FaultKind::copy_directory || fault.peer == "servers");
}

bool waits_for_target(const Topology& topology, const FaultParameters& fault) {
  const NodeRole* role = find_role(topology, fault.node);
  return !fault.when.empty() || (role != nullptr && role->awaited);
}

}  // namespace faultline::harness
