// Describes a Kafka cluster for fault injection: its nodes, the sets and roles that a fault can
// target, and the servers' files.
#include <algorithm>

#include "harness/systems/kafka/clients/end_reader.h"
#include "harness/systems/kafka/cluster/capabilities.h"
#include "harness/systems/kafka/cluster/metadata_comparison.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/cluster/protocol_view.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/actions.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

// Returns whether every broker is a metadata voter, under every seed and for the whole run.
bool all_brokers_vote(const Scenario& scenario) {
  const Cluster& cluster = spec_of(scenario).cluster;
  if (any_admin_does(scenario, AdminAction::change_voters) || cluster.dedicated_controllers.high)
    return false;
  Scenario sampled(*scenario.system);
  for (std::int64_t brokers = cluster.brokers.low; brokers <= cluster.brokers.high; ++brokers) {
    for (std::int64_t voters = cluster.voters.low; voters <= cluster.voters.high; ++voters) {
      spec_of(sampled).cluster.brokers = {brokers, brokers};
      spec_of(sampled).cluster.voters = {voters, voters};
      if (std::ssize(voter_names(sampled)) < brokers) return false;
    }
  }
  return true;
}

std::string why_unknown(std::string_view what, std::string_view name,
                        const std::vector<std::string>& known) {
  return std::ranges::count(known, name) > 0
             ? ""
             : unknown_word(what, name, {known.begin(), known.end()});
}

std::string why_no_replica(const Scenario& scenario, std::string_view name, bool follows) {
  std::vector<std::string> partitions;
  for (const Topic& topic : spec_of(scenario).topics) {
    for (std::int64_t i = 0; i < topic.partitions.low; ++i) {
      if (partitions.emplace_back(topic.name + "-" + std::to_string(i)) != name) continue;
      const auto adds_replicas = [&](const TimedAction& action) {
        return action.partition == name && action.replicas.size() > 1;
      };
      const bool is_alone = follows && replication_of(scenario, topic) == 1 &&
                            std::ranges::none_of(spec_of(scenario).actions, adds_replicas);
      return is_alone ? "'" + partitions.back() + "' has one replica, so it has no follower" : "";
    }
  }
  return why_unknown("partition", name, partitions);
}

/// Returns why no node can have this role in the scenario, or an empty string if a node can.
std::string why_vacant(const Scenario& scenario, Target::Kind kind, std::string_view name) {
  std::vector<std::string> keys;
  if ((scenario.real || has_program_brokers(scenario)) &&
      (kind == Target::Kind::next_controller || kind == Target::Kind::replaceable_broker))
    return Lack{"", Capability::memory, nullptr}.text();

  switch (kind) {
    case Target::Kind::leader: return why_no_replica(scenario, name, false);
    case Target::Kind::follower:
    case Target::Kind::followers: return why_no_replica(scenario, name, true);
    case Target::Kind::group_coordinator:
      for (const Members* group : groups_of(scenario)) keys.push_back(group->name);
      return keys.empty() ? "there is no [[group]] and no [[pipeline]]"
                          : why_unknown("group", name, keys);
    case Target::Kind::transaction_coordinator:
      keys = transactional_ids(scenario);
      return keys.empty() ? "there is no [[pipeline]] and no transactional producer"
                          : why_unknown("transactional id", name, keys);
    case Target::Kind::replaceable_broker:
      if (!all_brokers_vote(scenario)) return {};
      return "every broker votes on the metadata, and one that votes is not replaceable "
             "(cluster.voters says how many do)";
    default: return {};
  }
}

}  // namespace

Topology KafkaSystem::topology(const Scenario& scenario) const {
  const NodeNames brokers = broker_names(scenario);
  const NodeNames voters = voter_names(scenario);
  Topology topology{
      .servers = server_names(scenario),
      .clients = client_names(scenario),
      .sets = {{.word = "brokers", .nodes = brokers, .means_all_as_peer = true},
               {"one broker", brokers},
               {"controllers", voters},
               {"all brokers", brokers, true},
               {"all voters", voters, true},
               {"majority of voters",
                {voters.begin(),
                 voters.begin() + std::min(std::ssize(voters), std::ssize(voters) / 2 + 1)},
                true}},
      .usual_victims = brokers,
      .internal = spec_of(scenario).cluster.dedicated_controllers.low ? voters : NodeNames(),
      .own_faults = {FaultKind::stop},
      .observers = {std::string(end_reader_name), std::string(observer_name),
                    std::string(share_observer_name), std::string(metadata_reader_name)}};

  for (const TimedAction& action : spec_of(scenario).actions) {
    if (!action.name.empty()) topology.actions.push_back(action.name);
  }

  for (const Members* group : groups_of(scenario)) {
    NodeSet& members = topology.sets.emplace_back(NodeSet{"member of " + group->name, {}});
    for (std::int64_t i = 0; i < group->count; ++i)
      members.nodes.push_back(group->name + "-" + std::to_string(i));
  }

  if (NodeNames members = member_names(scenario); !members.empty())
    topology.sets.push_back({std::string(all_members), std::move(members)});

  for (const std::string& server : topology.servers) {
    const std::string rack = rack_of(scenario, server);
    if (rack.empty()) continue;
    if (find_set(topology, rack) == nullptr)
      topology.sets.push_back({rack, {}, /*means_all=*/true, /*is_one_location=*/true});
    std::ranges::find(topology.sets, rack, &NodeSet::word)->nodes.push_back(server);
  }

  if (has_program_brokers(scenario)) add_program_brokers(topology, scenario);

  for (const auto& [word, kind] : target_words) {
    const bool is_next = kind == Target::Kind::next_controller;
    topology.roles.push_back({std::string(word),
                              is_next || kind == Target::Kind::active_controller ? voters : brokers,
                              is_next, [&scenario, role = kind](std::string_view name) {
                                return why_vacant(scenario, role, name);
                              }});
  }
  return topology;
}

}  // namespace faultline::harness
