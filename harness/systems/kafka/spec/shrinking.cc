// Shrinks a Kafka scenario by removing clients, partitions, servers and properties.
//
// The names of nodes and partitions contain their index. After a removal, the rest are renumbered,
// and faults are updated to the new names. A fault that targets a removed node makes the scenario
// invalid.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "checkers/rules.h"
#include "harness/faults/words.h"
#include "harness/steps/step_reader.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

// Renumbers the remaining members of each group, starting at 0.
class Renumbering {
 public:
  explicit Renumbering(const std::vector<bool>& out) : out_(out) {}

  /// Consumes the next `count` removal flags, one for each member of `group`. The members are
  /// numbered from `first`. Returns how many of them remain.
  std::int64_t staying(const std::string& group, std::int64_t count, std::int64_t first = 0) {
    std::int64_t stay = 0;
    for (std::int64_t i = 0; i < count; ++i) {
      const bool goes = out_[next_++];
      // A removed member maps to the bare group name, which matches no node.
      names_[group + "-" + std::to_string(first + i)] =
          goes ? group : group + "-" + std::to_string(first + stay);
      if (!goes) ++stay;
    }
    return stay;
  }

  std::string name_now(const std::string& name) const {
    const auto found = names_.find(name);
    return found == names_.end() ? name : found->second;
  }

  bool is_removed(const std::string& name_now) const {
    return std::ranges::any_of(names_, [&](const auto& renamed) {
      return renamed.first.substr(0, renamed.first.rfind('-')) == name_now;
    });
  }

  void rename_nodes(Scenario& scenario) const {
    for (FaultSpec& fault : scenario.faults) {
      std::vector<std::string*> words{&fault.node, &fault.peer};
      for (NodeGroups::Group& group : fault.groups.groups) words.push_back(&group.members);
      for (std::string* word : words) {
        NodeNames names = names_in_list(*word);
        for (std::string& name : names) name = name_now(name);
        // A group goes on without a node that was removed.
        if (!fault.groups.empty() && names.size() > 1)
          std::erase_if(names, [this](const std::string& name) { return is_removed(name); });
        *word = fmt::format("{}", fmt::join(names, ", "));
      }
    }
  }

 private:
  const std::vector<bool>& out_;
  std::size_t next_ = 0;
  std::map<std::string, std::string> names_;
};

std::size_t count_clients(const Scenario& scenario) { return client_names(scenario).size(); }

Scenario without_clients(Scenario scenario, const std::vector<bool>& out) {
  Renumbering numbers(out);
  const auto reduce = [&](auto& groups) {
    for (auto& group : groups) group.count = numbers.staying(group.name, group.count);
    std::erase_if(groups, [](const auto& group) { return group.count == 0; });
  };

  reduce(spec_of(scenario).producers);  // These calls follow the order of client_names().
  reduce(spec_of(scenario).consumers);
  reduce(spec_of(scenario).admins);
  reduce(spec_of(scenario).groups);
  reduce(spec_of(scenario).pipelines);
  reduce(spec_of(scenario).share_groups);
  for (Program& program : spec_of(scenario).programs) {
    if (program.role() == Role::client)
      program.count = numbers.staying(program.name, program.count);
  }
  std::erase_if(spec_of(scenario).programs,
                [](const Program& program) { return program.count == 0; });

  for (TimedAction& action : spec_of(scenario).actions)
    action.client = numbers.name_now(action.client);
  numbers.rename_nodes(scenario);
  return scenario;
}

std::size_t count_partitions(const Scenario& scenario) {
  std::int64_t count = 0;
  for (const Topic& topic : spec_of(scenario).topics) count += topic.partitions.low;
  return static_cast<std::size_t>(count);
}

Scenario without_partitions(Scenario scenario, const std::vector<bool>& out) {
  Renumbering numbers(out);
  for (Topic& topic : spec_of(scenario).topics) {
    topic.partitions.low = topic.partitions.high =
        numbers.staying(topic.name, topic.partitions.low);
    topic.first_partitions = std::min(topic.first_partitions, topic.partitions.low - 1);
  }
  std::erase_if(spec_of(scenario).topics,
                [](const Topic& topic) { return topic.partitions.low == 0; });

  for (FaultSpec& fault : scenario.faults) {
    for (std::string* word : {&fault.node, &fault.peer}) {
      const std::optional<Target> target = parse_target(*word);
      if (!target || target->partition.empty()) continue;
      // Keep the prefix, such as "leader of ".
      word->resize(word->size() - target->partition.size());
      *word += numbers.name_now(target->partition);
    }
  }
  for (TimedAction& action : spec_of(scenario).actions)
    action.partition = numbers.name_now(action.partition);
  return scenario;
}

std::size_t count_actions(const Scenario& scenario) { return spec_of(scenario).actions.size(); }

Scenario without_actions(Scenario scenario, const std::vector<bool>& out) {
  erase_marked(spec_of(scenario).actions, out);
  return scenario;
}

std::int64_t dedicated_controllers(const Scenario& scenario) {
  return spec_of(scenario).cluster.dedicated_controllers.high
             ? static_cast<std::int64_t>(voter_names(scenario).size())
             : 0;
}

std::size_t count_servers(const Scenario& scenario) { return server_names(scenario).size(); }

// A cluster keeps at least one broker and one voter. An attempt to remove the last of either
// changes nothing.
Scenario without_servers(Scenario scenario, const std::vector<bool>& out) {
  Cluster& cluster = spec_of(scenario).cluster;
  Renumbering numbers(out);
  const std::int64_t controllers_before = dedicated_controllers(scenario);
  const std::int64_t brokers = numbers.staying("broker", cluster.brokers.low);
  const std::int64_t controllers =
      numbers.staying("controller", controllers_before, first_controller_id);
  if (brokers == 0 || (controllers_before > 0 && controllers == 0)) return scenario;

  cluster.brokers = {brokers, brokers};
  cluster.first_brokers = std::count(out.begin(), out.begin() + cluster.first_brokers, false);
  if (cluster.first_brokers == brokers) cluster.first_brokers = 0;
  if (controllers != controllers_before) cluster.voters = {controllers, controllers};
  if (controllers_before == 0 && cluster.voters.low > brokers) cluster.voters = cluster.brokers;
  for (Topic& topic : spec_of(scenario).topics)
    topic.replication = std::min(topic.replication, brokers);
  for (TimedAction& action : spec_of(scenario).actions) {
    std::vector<std::int64_t> left;
    for (const std::int64_t id : action.replicas) {
      const std::string name = numbers.name_now("broker-" + std::to_string(id));
      if (!numbers.is_removed(name)) left.push_back(server_id(name));
    }
    action.replicas = std::move(left);
    if (!action.broker) continue;
    // An action without its broker is invalid, so the shrinker has to remove the action first.
    const std::string name = numbers.name_now("broker-" + std::to_string(*action.broker));
    action.broker = numbers.is_removed(name) ? brokers : server_id(name);
  }
  numbers.rename_nodes(scenario);
  return scenario;
}

// Returns the number of disks that must hold a record of the topic when the record is acknowledged.
std::int64_t promised_copies(const Scenario& scenario, const Topic& topic) {
  return std::min<std::int64_t>(min_insync_replicas(scenario, topic.name),
                                replication_of(scenario, topic));
}

// Returns whether a fault removes acknowledged records of the topic from a disk.
bool is_endangered(const Scenario& scenario, const Topic& topic) {
  return std::ranges::any_of(all_faults_of(scenario), [&](const FaultSpec& fault) {
    return endangers_data(scenario, fault.kind, fault) ||
           (fault.kind == FaultKind::power_loss && !syncs(scenario, topic.name));
  });
}

template <class Client>
void add_clients(std::vector<std::string>& needs, std::string_view kind,
                 const std::vector<Client>& clients) {
  for (const Client& client : clients) {
    needs.push_back(client.count == 1 ? fmt::format("{} {}", kind, client.name)
                                      : fmt::format("{}s {}-0 to {}-{}", kind, client.name,
                                                    client.name, client.count - 1));
  }
}

}  // namespace

std::vector<Division> KafkaSystem::divisions() const {
  return {{"clients", count_clients, without_clients},
          {"actions", count_actions, without_actions},
          {"partitions", count_partitions, without_partitions},
          {"servers", count_servers, without_servers}};
}

bool KafkaSystem::may_shrink_to(const Scenario& smaller, const Scenario& scenario,
                                std::string_view rule) const {
  const KafkaSpec& small = spec_of(smaller);
  const KafkaSpec& large = spec_of(scenario);
  // Any different setup of a program would need its own baseline.
  if (has_applications(scenario))
    return small.programs == large.programs && small.topics == large.topics &&
           small.cluster == large.cluster;

  // A bound applies only to a particular cluster under a particular load. For example, a single
  // broker cannot fail over quickly.
  const bool has_same_setup = small.cluster == large.cluster &&
                              small.producers == large.producers &&
                              small.pipelines == large.pipelines;
  if (rule == checkers::anomaly::bound_exceeded && !has_same_setup) return false;

  // Losing a record that had only one copy is a different failure from losing a record that had two
  // copies.
  return std::ranges::all_of(small.topics, [&](const Topic& topic) {
    const auto before = std::ranges::find(large.topics, topic.name, &Topic::name);
    return !is_endangered(smaller, topic) ||
           promised_copies(smaller, topic) >= promised_copies(scenario, *before);
  });
}

void KafkaSystem::drop_requirements(Scenario& scenario) const {
  KafkaSpec& spec = spec_of(scenario);
  spec.checks.require = {};
  spec.checks.min_deletions = spec.checks.min_started_over = spec.checks.min_recreated = 0;
  spec.checks.min_compactions = spec.checks.min_disks_freed = spec.checks.min_assignments = 0;
  spec.checks.min_commits = spec.checks.min_transactions = spec.checks.min_access_attempts = 0;
  spec.checks.min_accepted = spec.liveness.min_demanded = 0;
}

std::vector<std::string> KafkaSystem::needs(const Scenario& scenario) const {
  std::vector<std::string> needs;
  if (has_applications(scenario)) return needs;

  for (const TimedAction& action : spec_of(scenario).actions)
    needs.push_back(
        fmt::format("at {} an operator {}", in_seconds(action.at), action_text(action)));
  add_clients(needs, "producer", spec_of(scenario).producers);
  add_clients(needs, "consumer", spec_of(scenario).consumers);
  add_clients(needs, "admin", spec_of(scenario).admins);
  add_clients(needs, "group member", spec_of(scenario).groups);
  add_clients(needs, "pipeline member", spec_of(scenario).pipelines);
  add_clients(needs, "share group member", spec_of(scenario).share_groups);

  for (const Topic& topic : spec_of(scenario).topics) {
    if (topic.partitions.low > 1) {
      needs.push_back(fmt::format("{} partitions of {}", topic.partitions.low, topic.name));
    } else if (spec_of(scenario).topics.size() > 1) {
      needs.push_back("topic " + topic.name);
    }
  }

  if (spec_of(scenario).cluster.brokers.low > 1)
    needs.push_back(fmt::format("{} brokers", spec_of(scenario).cluster.brokers.low));
  if (spec_of(scenario).cluster.dedicated_controllers.high && voter_names(scenario).size() > 1) {
    needs.push_back(fmt::format("{} controllers", voter_names(scenario).size()));
  }
  return needs;
}

}  // namespace faultline::harness
