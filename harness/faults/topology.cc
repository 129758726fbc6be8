#include "harness/faults/topology.h"

#include <algorithm>

#include "harness/system.h"

namespace faultline::harness {

Topology topology_of(const Scenario& scenario) {
  Topology topology = scenario.system->topology(scenario);
  topology.sets.push_back({"servers", topology.servers});
  topology.sets.push_back({"all servers", topology.servers, true});
  topology.sets.push_back({"clients", topology.clients});
  if (topology.usual_victims.empty()) topology.usual_victims = topology.servers;
  for (NodeRole& role : topology.roles) {
    if (role.holders.empty()) role.holders = topology.servers;
  }
  return topology;
}

const NodeSet* find_set(const Topology& topology, std::string_view word) {
  const auto found = std::ranges::find(topology.sets, word, &NodeSet::word);
  return found == topology.sets.end() ? nullptr : &*found;
}

std::string_view role_in(std::string_view word) { return word.starts_with("the ") ? word.substr(4) : word; }

const NodeRole* find_role(const Topology& topology, std::string_view word) {
  const auto found = std::ranges::find_if(topology.roles, [word = role_in(word)](const NodeRole& role) {
    return role.word.ends_with(" of ") ? word.starts_with(role.word) : word == role.word;
  });
  return found == topology.roles.end() ? nullptr : &*found;
}

bool waits_for_target(const Topology& topology, const FaultParameters& fault) {
  const NodeRole* role = find_role(topology, fault.node);
  return !fault.when.empty() || (role != nullptr && role->awaited);
}

}  // namespace faultline::harness
