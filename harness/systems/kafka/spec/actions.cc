#include "harness/systems/kafka/spec/actions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "base/text.h"
#include "harness/faults/words.h"
#include "harness/system.h"
#include "harness/systems/kafka/spec/setting_checks.h"

namespace faultline::harness {
namespace {

struct ActionInfo {
  ActionKind kind;
  std::string_view name;
  std::array<std::string_view, 5> keys;  // Besides `name`, `at`, `do` and `timeout`.
  std::string_view meaning;

  bool takes(std::string_view key) const { return std::ranges::count(keys, key) > 0; }
};

// In the order of ActionKind.
constexpr auto action_infos = std::to_array<ActionInfo>({
    {ActionKind::reassign,
     "reassign",
     {"partition", "replicas"},
     "moves `partition` to `replicas`, and is done when the move is complete"},
    {ActionKind::preferred_leader,
     "preferred_leader",
     {"partition"},
     "makes the first replica of `partition` its leader"},
    {ActionKind::unclean_leader,
     "unclean_leader",
     {"partition"},
     "elects any replica of `partition`, if it has no leader"},
    {ActionKind::alter_config,
     "alter_config",
     {"topic", "config"},
     "changes `config` of `topic`, or without one the dynamic settings of all brokers"},
    {ActionKind::delete_records,
     "delete_records",
     {"partition"},
     "deletes all records that `partition` has by then"},
    {ActionKind::recreate_topic,
     "recreate_topic",
     {"topic"},
     "deletes `topic`, and creates it again"},
    {ActionKind::reset_offsets,
     "reset_offsets",
     {"group", "topic", "partition", "to", "offset"},
     "sets the offsets of `group`, which must have no member, and returns these `offsets`"},
    {ActionKind::cancel_reassignment,
     "cancel_reassignment",
     {"partition"},
     "cancels the move of `partition`"},
    {ActionKind::add_broker,
     "add_broker",
     {"broker"},
     "starts a `broker` beyond cluster.first_brokers, and is done when the cluster lists it"},
    {ActionKind::drain_broker,
     "drain_broker",
     {"broker"},
     "moves all replicas away from `broker`, and is done when it has none"},
    {ActionKind::add_partitions,
     "add_partitions",
     {"topic", "partitions"},
     "lets a `topic` with `first_partitions` grow to `partitions`"},
    {ActionKind::set_quota,
     "set_quota",
     {"client", "config"},
     "sets the quotas in `config` for the client id of `client`"},
    {ActionKind::stop_member,
     "stop_member",
     {"client", "restart_after"},
     "lets the member `client` finish its work, leave its group and exit"},
});

constexpr Duration action_step_timeout = 10s;
constexpr std::array<std::string_view, 3> quota_keys{"producer_byte_rate", "consumer_byte_rate",
                                                     "request_percentage"};

const ActionInfo& action_info(ActionKind kind) {
  return action_infos.at(static_cast<std::size_t>(kind));
}

// Calls `visit` with each key that only some actions take, its member and its limits.
template <class Action, class Visit>
void visit_action_keys(Action& action, Visit visit) {
  visit("partition", action.partition, fixed);
  visit("topic", action.topic, fixed);
  visit("replicas", action.replicas, Limits{.max = 100, .fixed = true});
  visit("config", action.config, fixed);
  visit("group", action.group, fixed);
  visit("to", action.to, fixed);
  visit("offset", action.offset, fixed);
  visit("broker", action.broker, Limits{.max = 100, .fixed = true});
  visit("partitions", action.partitions, Limits{.min = 2, .max = 1000, .fixed = true});
  visit("client", action.client, fixed);
  visit("restart_after", action.restart_after, Limits{.max = Duration(24h).count()});
}

void add_action_timeout(Fields& fields, TimedAction& action) {
  fields.add("timeout", action.timeout,
             {.min = Duration(1ms).count(), .max = Duration(24h).count()});
}

class ActionChecker {
 public:
  ActionChecker(const Scenario& scenario, const TimedAction& action, const std::string& path,
                Problems& problems)
      : scenario_(scenario), action_(action), path_(path), problems_(problems) {}

  void run() {
    visit_action_keys(action_, [this]<class T>(std::string_view key, const T& value, Limits) {
      if (value != T{} && !info_.takes(key))
        complain(key, fmt::format("'{}' does not take this key", info_.name));
    });
    if (problems_.was_read("duration") && action_.at >= scenario_.duration)
      complain("at", "the workload is over by then");

    switch (action_.kind) {
      case ActionKind::reassign: return check_reassignment();
      case ActionKind::preferred_leader:
      case ActionKind::unclean_leader:
      case ActionKind::delete_records:
      case ActionKind::cancel_reassignment: topic_of_partition(); return;
      case ActionKind::alter_config:
        check_new_settings(scenario_, path_, action_, problems_);
        if (!action_.topic.empty()) named_topic();
        return;
      case ActionKind::recreate_topic: named_topic(); return;
      case ActionKind::reset_offsets: return check_reset();
      case ActionKind::add_broker: return check_new_broker();
      case ActionKind::drain_broker: return check_drain();
      case ActionKind::add_partitions: return check_growth();
      case ActionKind::set_quota: return check_quota();
      case ActionKind::stop_member: return check_client(member_names(scenario_), "member");
    }
  }

 private:
  void complain(std::string_view key, std::string message) {
    problems_.add(path_below(path_, key), std::move(message));
  }

  void complain_of_name(std::string_view key, std::string_view noun, const std::string& name,
                        const std::vector<std::string>& known) {
    complain(key, name.empty() ? fmt::format("'{}' needs a {}", info_.name, key)
                               : unknown_word(noun, name, {known.begin(), known.end()}));
  }

  const Topic* named_topic() {
    std::vector<std::string> known;
    for (const Topic& topic : spec_.topics) {
      if (known.emplace_back(topic.name) == action_.topic) return &topic;
    }
    complain_of_name("topic", "topic", action_.topic, known);
    return nullptr;
  }

  const Topic* topic_of_partition() {
    std::vector<std::string> known;
    for (const Topic& topic : spec_.topics) {
      for (std::int64_t i = 0; i < topic.partitions.low; ++i) {
        if (known.emplace_back(fmt::format("{}-{}", topic.name, i)) == action_.partition)
          return &topic;
      }
    }
    complain_of_name("partition", "partition", action_.partition, known);
    return nullptr;
  }

  bool has_broker(std::string_view key, std::optional<std::int64_t> id) {
    const std::int64_t brokers = spec_.cluster.brokers.low;
    if (!id) complain(key, fmt::format("'{}' needs the id of a broker", info_.name));
    if (id >= brokers)
      complain(key, fmt::format("there is no broker {}: cluster.brokers is {}, and the first is 0",
                                *id, brokers));
    return id && id < brokers;
  }

  void check_reassignment() {
    const Topic* const topic = topic_of_partition();
    if (topic == nullptr) return;
    const std::set<std::int64_t> distinct(action_.replicas.begin(), action_.replicas.end());
    if (distinct.empty() || distinct.size() < action_.replicas.size())
      return complain("replicas", "expected the ids of brokers, each once, as in [1, 2]");
    has_broker("replicas", *distinct.rbegin());
    if (std::ssize(distinct) < replication_of(scenario_, *topic) && spec_.spare_last_copy)
      complain("replicas", "disk.spare_last_copy counts on the replicas that a topic has");
  }

  void check_reset() {
    if (action_.to.has_value() == action_.offset.has_value())
      complain("to", R"(expected either to = "earliest" or "latest", or an 'offset')");
    if (!action_.topic.empty() && !action_.partition.empty())
      return complain("topic", "expected a topic or a partition, and not both");
    if (std::ranges::count(spec_.share_groups, action_.group, &Members::name) > 0)
      return complain("group", "the offsets of a share group are reset by its 'rewind_every'");

    std::vector<std::string> known;
    const Members* group = nullptr;
    for (const Members* one : groups_of(scenario_)) {
      if (known.emplace_back(one->name) == action_.group) group = one;
    }
    if (group == nullptr) return complain_of_name("group", "group", action_.group, known);
    if (action_.topic.empty() && action_.partition.empty()) return;
    const Topic* const topic = action_.topic.empty() ? topic_of_partition() : named_topic();
    if (topic != nullptr && std::ranges::count(topics_read_by(scenario_, *group), topic->name) == 0)
      complain(action_.topic.empty() ? "partition" : "topic",
               fmt::format("the group '{}' does not read '{}'", group->name, topic->name));
  }

  void check_new_broker() {
    const std::int64_t first = spec_.cluster.first_brokers;
    if (first == 0)
      return problems_.add(path_,
                           "all brokers run from the start: count the new one in cluster.brokers, "
                           "and the others in cluster.first_brokers");
    if (has_broker("broker", action_.broker) && action_.broker < first)
      complain("broker", fmt::format("broker {} runs from the start: cluster.first_brokers is {}",
                                     *action_.broker, first));
  }

  void check_drain() {
    if (!has_broker("broker", action_.broker)) return;
    const auto full = std::ranges::find_if(spec_.topics, [this](const Topic& topic) {
      return replication_of(scenario_, topic) >= spec_.cluster.brokers.high;
    });
    if (full != spec_.topics.end())
      complain("broker", fmt::format("'{}' has a replica on every broker, so none can take this "
                                     "one's: raise cluster.brokers, or lower its replication",
                                     full->name));
  }

  void check_growth() {
    const Topic* const topic = named_topic();
    if (topic == nullptr) return;
    if (topic->first_partitions == 0)
      return complain("topic",
                      fmt::format("'{}' has all of its partitions from the start: state the final "
                                  "number in its 'partitions', and the first in 'first_partitions'",
                                  topic->name));
    if (action_.partitions && (action_.partitions <= topic->first_partitions ||
                               action_.partitions > topic->partitions.low))
      complain("partitions",
               fmt::format("expected the new total, from {} to the topic's 'partitions', {}",
                           topic->first_partitions + 1, topic->partitions.low));
  }

  void check_quota() {
    check_client(client_names(scenario_), "client");
    if (action_.config.empty())
      complain("config", "expected at least one quota, as in { producer_byte_rate = 1024 }");
    for (const auto& [key, value] : action_.config) {
      const std::string at = path_ + ".config." + quote_key(key);
      if (std::ranges::count(quota_keys, key) == 0) {
        problems_.add(at, unknown_word("quota", key, {quota_keys.begin(), quota_keys.end()}));
      } else if (value.text != no_quota &&
                 integer_value<std::int32_t>(value.text).value_or(0) < 1) {
        problems_.add(at, fmt::format(R"(expected an integer from 1 to {}, or "{}" to remove it)",
                                      INT32_MAX, no_quota));
      }
    }
    // A program chooses its client id itself.
    const std::vector<std::string> nodes = clients_of(scenario_, action_);
    for (const Program& program : spec_.programs) {
      if (std::ranges::count(nodes, program.name + "-0") > 0)
        complain("client", "the client id of a [[program]] is not known");
    }
  }

  void check_client(const std::vector<std::string>& known, std::string_view noun) {
    const std::vector<std::string> nodes = clients_of(scenario_, action_);
    if (nodes.empty() || std::ranges::count(known, nodes.front()) == 0)
      complain_of_name("client", noun, action_.client, known);
  }

  const Scenario& scenario_;
  const KafkaSpec& spec_ = spec_of(scenario_);
  const TimedAction& action_;
  const ActionInfo& info_ = action_info(action_.kind);
  const std::string& path_;
  Problems& problems_;
};

void check_first_brokers(const Scenario& scenario, Problems& problems) {
  const KafkaSpec& spec = spec_of(scenario);
  const Cluster& cluster = spec.cluster;
  if (cluster.first_brokers == 0) return;
  const auto refuse = [&](bool is_wrong, std::string message) {
    if (is_wrong) problems.add("cluster.first_brokers", std::move(message));
  };
  refuse(cluster.first_brokers >= cluster.brokers.low,
         "expected fewer than cluster.brokers, which includes those that are added");
  refuse(!cluster.dedicated_controllers.low && cluster.voters.high > cluster.first_brokers,
         "all voters run from the start: lower cluster.voters, or use dedicated controllers");
  refuse(spec.liveness.core != CoreKind::all || has_episodes(scenario),
         "this works only with liveness.core = \"all\", and without [episodes]");
  refuse(std::ranges::any_of(spec.admins, has_conformance_tests),
         "conformance tests need all brokers from the start");
  for (const Topic& topic : spec.topics)
    refuse(topic.replication > cluster.first_brokers,
           fmt::format("'{}' needs {} brokers from the start", topic.name, topic.replication));
}

void check_first_partitions(const Scenario& scenario, Problems& problems) {
  const KafkaSpec& spec = spec_of(scenario);
  for (std::size_t i = 0; i < spec.topics.size(); ++i) {
    const Topic& topic = spec.topics[i];
    const auto refuse = [&](bool is_wrong, std::string message) {
      if (topic.first_partitions > 0 && is_wrong)
        problems.add(item_path("topic", i) + ".first_partitions", std::move(message));
    };
    refuse(topic.first_partitions >= topic.partitions.low,
           "expected fewer than 'partitions', which includes those that are added");
    refuse(topic.grows_at.has_value(), "state this or 'grows_at', and not both");
    refuse(spec.liveness.core != CoreKind::all || has_episodes(scenario),
           "this works only with liveness.core = \"all\", and without [episodes]");
    refuse(any_admin_does(scenario, AdminAction::recreate_topic),
           "this does not work with 'recreate_topic'");
  }
}

// Steps overlap, so the action may have another index when it is taken back.
std::function<void()> add_action_to_run(Scenario& scenario, const Spec& arguments) {
  std::vector<TimedAction>& actions = spec_of(scenario).actions;
  return [&actions, added = actions.emplace_back(arguments.as<ActionStep>().action)] {
    const auto found = std::ranges::find(actions, added);
    ENSURE(found != actions.end());
    actions.erase(found);
  };
}

std::vector<Problem> problems_of_tables(const Scenario& scenario) {
  Problems problems;
  scenario.system->check(scenario, problems);
  return std::move(problems).take();
}

// A step has the problems that the same [[action]] would add to the scenario. These include its
// conflicts with other tables.
void check_action_step(const Scenario& scenario, const Spec& arguments, const std::string& path,
                       Problems& problems) {
  if (!problems.all_was_read()) return;
  Scenario extended = scenario;
  add_action_to_run(extended, arguments);
  const std::vector<Problem> found = problems_of_tables(extended);
  if (found.empty()) return;

  const std::vector<Problem> earlier = problems_of_tables(scenario);
  const std::string own = item_path("action", spec_of(scenario).actions.size());
  for (const Problem& problem : found) {
    const auto is_same = [&](const Problem& one) {
      return one.path == problem.path && one.message == problem.message;
    };
    if (problem.path.starts_with(own)) {
      problems.add(path + problem.path.substr(own.size()), problem.message);
    } else if (std::ranges::none_of(earlier, is_same)) {
      problems.add(path, problem.path + ": " + problem.message);
    }
  }
}

template <std::size_t index>
Spec default_action_step() {
  ActionStep step;
  step.action.kind = action_infos[index].kind;
  step.action.timeout = action_step_timeout;
  return Spec(step);
}

template <std::size_t... index>
constexpr auto step_kinds_of_actions(std::index_sequence<index...> /*all*/) {
  static_assert(((action_infos[index].kind == static_cast<ActionKind>(index)) && ...));
  return std::array{StepKind{action_infos[index].name, action_infos[index].meaning,
                             default_action_step<index>, check_action_step, add_action_to_run}...};
}

}  // namespace

EnumNames<ActionKind> names_of(ActionKind) {
  static constexpr auto names = [] {
    std::array<std::pair<ActionKind, std::string_view>, action_infos.size()> all;
    for (std::size_t i = 0; i < all.size(); ++i)
      all[i] = {action_infos[i].kind, action_infos[i].name};
    return all;
  }();
  return names;
}

void describe(Fields& fields, TimedAction& action) {
  fields.add("name", action.name, fixed);
  fields.add("at", action.at);
  fields.add("do", action.kind, required);
  visit_action_keys(action, [&](std::string_view key, auto& value, const Limits& limits) {
    fields.add(key, value, limits);
  });
  add_action_timeout(fields, action);
}

void describe(Fields& fields, ActionStep& step) {
  visit_action_keys(step.action, [&](std::string_view key, auto& value, const Limits& limits) {
    if (action_info(step.action.kind).takes(key)) fields.add(key, value, limits);
  });
  add_action_timeout(fields, step.action);
}

std::span<const StepKind> action_step_kinds() {
  static constexpr auto kinds =
      step_kinds_of_actions(std::make_index_sequence<action_infos.size()>());
  return kinds;
}

void check_actions(const Scenario& scenario, Problems& problems) {
  check_first_brokers(scenario, problems);
  check_first_partitions(scenario, problems);
  const std::vector<TimedAction>& actions = spec_of(scenario).actions;
  for (std::size_t i = 0; i < actions.size(); ++i) {
    const std::string path = item_path("action", i);
    const std::string& name = actions[i].name;
    if (!name.empty() && (std::ranges::count(actions, name, &TimedAction::name) > 1 ||
                          scenario.system->catalog().find_probe(name) != nullptr))
      problems.add(path + ".name", "another action or a probe has this name");
    if (problems.was_read(path)) ActionChecker(scenario, actions[i], path, problems).run();
  }
}

std::vector<std::string> clients_of(const Scenario& scenario, const TimedAction& action) {
  std::vector<std::string> nodes = client_names(scenario);
  if (std::ranges::count(nodes, action.client) > 0) return {action.client};
  std::erase_if(nodes, [&](const std::string& node) {
    return node.substr(0, node.rfind('-')) != action.client;
  });
  return nodes;
}

std::vector<std::string> member_names(const Scenario& scenario) {
  std::vector<std::string> nodes;
  for (const Members* group : groups_of(scenario)) {
    for (std::int64_t i = 0; i < group->count; ++i)
      nodes.push_back(fmt::format("{}-{}", group->name, i));
  }
  return nodes;
}

std::string action_text(const TimedAction& action) {
  using enum ActionKind;
  std::vector<std::string> items;
  for (const std::int64_t id : action.replicas) items.push_back("broker-" + std::to_string(id));
  for (const auto& [key, value] : action.config) items.push_back(key + "=" + value.text);
  const std::string broker = "broker-" + std::to_string(action.broker.value_or(0));
  const std::string& target = action.topic.empty() ? action.partition : action.topic;

  switch (action.kind) {
    case reassign: return "began to move " + target + " to " + listed(items);
    case preferred_leader: return "elected the preferred leader of " + target;
    case unclean_leader: return "forced an unclean election for " + target;
    case delete_records: return "deleted the records of " + target;
    case recreate_topic: return "deleted " + target + " and created it again";
    case reset_offsets:
      return fmt::format("reset the offsets of group {}{} to {}", action.group,
                         target.empty() ? "" : " in " + target,
                         action.to ? "the " + std::string(name_of(*action.to))
                                   : std::to_string(action.offset.value_or(0)));
    case cancel_reassignment: return "cancelled the move of " + target;
    case add_broker: return "added " + broker;
    case drain_broker: return "began to drain " + broker;
    case add_partitions:
      return "added partitions to " + target +
             (action.partitions ? fmt::format(", up to {}", *action.partitions) : "");
    case set_quota: return "set " + listed(items) + " for " + action.client;
    case stop_member: return "stopped " + action.client + " gracefully";
    case alter_config: break;
  }
  return "set " + listed(items) + " for " + (target.empty() ? "all brokers" : target);
}

}  // namespace faultline::harness
