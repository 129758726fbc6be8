#include "harness/shrink/parts.h"

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <optional>
#include <type_traits>
#include <utility>

#include "harness/faults/targets.h"
#include "harness/scenario/field_writer.h"
#include "harness/scenario/fields.h"
#include "harness/systems/kafka/topic_settings.h"

namespace faultline::harness {
namespace {

using harness::FaultSpec;
using harness::Scenario;

// --- faults ---

// By kind, since the causes of a failure are often of one kind: a chunk without them is found sooner then.
std::vector<std::size_t> faults_by_kind(const Scenario& scenario) {
  std::vector<std::size_t> order(scenario.faults.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::sort(order, {}, [&](std::size_t i) { return std::pair(scenario.faults[i].kind, i); });
  return order;
}

std::size_t count_faults(const Scenario& scenario) { return scenario.faults.size(); }

Scenario without_faults(Scenario scenario, const std::vector<bool>& out) {
  const std::vector<std::size_t> order = faults_by_kind(scenario);
  std::vector<bool> goes(out.size());
  for (std::size_t i = 0; i < out.size(); ++i) goes[order[i]] = out[i];
  std::vector<FaultSpec> stay;
  for (std::size_t i = 0; i < goes.size(); ++i) {
    if (!goes[i]) stay.push_back(std::move(scenario.faults[i]));
  }
  scenario.faults = std::move(stay);
  return scenario;
}

// --- other lists ---

template <auto List>
std::size_t count_items(const Scenario& scenario) {
  return (scenario.*List).size();
}

template <auto List>
Scenario without_items(Scenario scenario, const std::vector<bool>& out) {
  auto& items = scenario.*List;
  for (std::size_t i = out.size(); i-- > 0;) {
    if (out[i]) items.erase(items.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return scenario;
}

// --- settings ---

// Keys that are no settings: how things are called, how many there are, when and how often they happen, and what is judged.
constexpr auto not_settings =
    std::to_array<std::string_view>({"every", "name", "brokers", "partitions", "count", "duration", "fault", "expect", "tolerate",
                                     "forbid", "log", "invariants", "branch", "property", "system"});

// Goes through the settings of a scenario, in the order of harness/scenario/fields.h, and takes out those that are to go.
class SettingWalk {
 public:
  /// Takes nothing out if `out` is null.
  explicit SettingWalk(const std::vector<bool>* out) : out_(out) {}

  template <class S>
  void walk(const std::string& owner, S& object) {
    Keys<S> keys{*this, owner, object};
    harness::describe(keys, std::type_identity<S>{});
  }

  std::vector<Setting> take_found() && { return std::move(found_); }

 private:
  template <class S>
  struct Keys {
    SettingWalk& walk;
    const std::string& owner;
    S& object;

    template <class Owner, class T>
    void operator()(std::string_view key, T Owner::* member, const harness::Limits& limits = {}) {
      if (limits.required || std::ranges::find(not_settings, key) != not_settings.end()) return;
      if constexpr (std::is_same_v<S, harness::Cluster>) {
        if (key == "voters" && object.dedicated_controllers.high) return;  // they are servers
      }
      walk.visit(owner, std::string(key), object.*member, S{}.*member);
    }
    template <class Member>
    void rest(Member) {}  // families of faults, of which a drawn scenario has none
  };

  template <harness::Described T>
  void visit(const std::string& owner, const std::string& key, T& table, const T&) {
    walk(owner.empty() ? key : owner + "." + key, table);
  }
  template <class T>
  void visit(const std::string& owner, const std::string& key, std::vector<T>& values, const std::vector<T>& standard) {
    if constexpr (harness::Described<T>) {
      for (T& value : values) walk(name_of(value), value);
    } else if (values != standard) {
      std::vector<T> stay;
      for (const T& value : values) {
        if (!meet(owner, key, harness::value_text(value))) stay.push_back(value);
      }
      values = stay.empty() ? standard : std::move(stay);
    }
  }
  template <class T>
  void visit(const std::string& owner, const std::string& key, harness::Named<T>& values, const harness::Named<T>&) {
    const std::string table = owner.empty() ? key : owner + "." + key;
    std::erase_if(values, [&](const auto& entry) { return meet(table, entry.first, harness::value_text(entry.second)); });
  }
  template <class T>
  void visit(const std::string& owner, const std::string& key, T& value, const T& standard) {
    if (!(value == standard) && meet(owner, key, harness::value_text(value))) value = standard;
  }

  template <class T>
  static std::string name_of(const T& value) {
    if constexpr (requires { value.name; }) return value.name;
    return {};
  }

  // Returns: whether this one goes.
  bool meet(const std::string& owner, std::string key, std::string value) {
    if (value.size() >= 2 && value.front() == '"') value = value.substr(1, value.size() - 2);
    found_.push_back({owner, std::move(key), std::move(value)});
    return out_ != nullptr && (*out_)[found_.size() - 1];
  }

  const std::vector<bool>* out_;
  std::vector<Setting> found_;
};

std::size_t count_settings(const Scenario& scenario) { return settings_of(scenario).size(); }

Scenario without_settings(Scenario scenario, const std::vector<bool>& out) {
  SettingWalk(&out).walk("", scenario);
  return scenario;
}

// --- members of groups: clients, partitions, servers ---

// Numbers the members of groups that stay from 0 on.
class Renumbering {
 public:
  explicit Renumbering(const std::vector<bool>& out) : out_(out) {}

  /// The next `count` parts are the members of `group`, numbered from `first`. Returns: how many of them stay.
  std::int64_t staying(const std::string& group, std::int64_t count, std::int64_t first = 0) {
    std::int64_t stay = 0;
    for (std::int64_t i = 0; i < count; ++i) {
      const bool goes = out_[next_++];
      // The name of the group alone is that of no node.
      names_[group + "-" + std::to_string(first + i)] = goes ? group : group + "-" + std::to_string(first + stay);
      if (!goes) ++stay;
    }
    return stay;
  }

  std::string name_now(const std::string& name) const {
    const auto found = names_.find(name);
    return found == names_.end() ? name : found->second;
  }

  void rename_nodes(Scenario& scenario) const {
    for (FaultSpec& fault : scenario.faults) {
      fault.node = name_now(fault.node);
      fault.peer = name_now(fault.peer);
    }
  }

 private:
  const std::vector<bool>& out_;
  std::size_t next_ = 0;
  std::map<std::string, std::string> names_;
};

std::size_t count_clients(const Scenario& scenario) { return harness::client_names(scenario).size(); }

Scenario without_clients(Scenario scenario, const std::vector<bool>& out) {
  Renumbering numbers(out);
  const auto reduce = [&](auto& groups) {
    for (auto& group : groups) group.count = numbers.staying(group.name, group.count);
    std::erase_if(groups, [](const auto& group) { return group.count == 0; });
  };
  reduce(scenario.producers);  // in the order of client_names()
  reduce(scenario.consumers);
  reduce(scenario.admins);
  reduce(scenario.groups);
  reduce(scenario.pipelines);
  numbers.rename_nodes(scenario);
  return scenario;
}

std::size_t count_partitions(const Scenario& scenario) {
  std::int64_t count = 0;
  for (const harness::Topic& topic : scenario.topics) count += topic.partitions.low;
  return static_cast<std::size_t>(count);
}

Scenario without_partitions(Scenario scenario, const std::vector<bool>& out) {
  Renumbering numbers(out);
  for (harness::Topic& topic : scenario.topics) {
    topic.partitions.low = topic.partitions.high = numbers.staying(topic.name, topic.partitions.low);
  }
  std::erase_if(scenario.topics, [](const harness::Topic& topic) { return topic.partitions.low == 0; });
  for (FaultSpec& fault : scenario.faults) {
    const std::optional<harness::Target> target = harness::parse_target(fault.node);
    if (!target || target->partition.empty()) continue;
    fault.node.resize(fault.node.size() - target->partition.size());  // "leader of "
    fault.node += numbers.name_now(target->partition);
  }
  return scenario;
}

std::int64_t dedicated_controllers(const Scenario& scenario) {
  return scenario.cluster.dedicated_controllers.high ? static_cast<std::int64_t>(harness::voter_names(scenario).size()) : 0;
}

std::size_t count_servers(const Scenario& scenario) { return harness::server_names(scenario).size(); }

// A cluster keeps one broker and one voter: what would take the last one changes nothing.
Scenario without_servers(Scenario scenario, const std::vector<bool>& out) {
  harness::Cluster& cluster = scenario.cluster;
  Renumbering numbers(out);
  const std::int64_t apart = dedicated_controllers(scenario);
  const std::int64_t brokers = numbers.staying("broker", cluster.brokers.low);
  const std::int64_t controllers = numbers.staying("controller", apart, harness::first_controller_id);
  if (brokers == 0 || (apart > 0 && controllers == 0)) return scenario;
  cluster.brokers = {brokers, brokers};
  if (controllers != apart) cluster.voters = {controllers, controllers};
  if (apart == 0 && cluster.voters.low > brokers) cluster.voters = cluster.brokers;
  for (harness::Topic& topic : scenario.topics) topic.replication = std::min(topic.replication, brokers);
  numbers.rename_nodes(scenario);
  return scenario;
}

// On so many disks is a record of the topic when it is acknowledged.
std::int64_t promised_copies(const Scenario& scenario, const harness::Topic& topic) {
  return std::min<std::int64_t>(harness::min_insync_replicas(scenario, topic.name), harness::replication_of(scenario, topic));
}

// Whether a fault takes records of the topic from a disk that has acknowledged them.
bool is_endangered(const Scenario& scenario, const harness::Topic& topic) {
  return std::ranges::any_of(scenario.faults, [&](const FaultSpec& fault) {
    return harness::endangers_data(scenario, fault.kind, fault) ||
           (fault.kind == harness::FaultKind::power_loss && !harness::syncs(scenario, topic.name));
  });
}

constexpr std::array<Division, 7> all_divisions{{
    {.name = "faults", .count = count_faults, .without = without_faults},
    {.name = "settings", .count = count_settings, .without = without_settings},
    {.name = "clients", .count = count_clients, .without = without_clients},
    {.name = "partitions", .count = count_partitions, .without = without_partitions},
    {.name = "servers", .count = count_servers, .without = without_servers},
    {.name = "branches", .count = count_items<&Scenario::branches>, .without = without_items<&Scenario::branches>},
    {.name = "properties", .count = count_items<&Scenario::properties>, .without = without_items<&Scenario::properties>},
}};

}  // namespace

std::span<const Division> divisions() { return all_divisions; }

const Division& division_of(std::string_view name) { return *std::ranges::find(all_divisions, name, &Division::name); }

bool promises_as_much(const Scenario& smaller, const Scenario& scenario) {
  return std::ranges::all_of(smaller.topics, [&](const harness::Topic& topic) {
    const auto before = std::ranges::find(scenario.topics, topic.name, &harness::Topic::name);
    return !is_endangered(smaller, topic) || promised_copies(smaller, topic) >= promised_copies(scenario, *before);
  });
}

std::vector<Setting> settings_of(const Scenario& scenario) {
  SettingWalk walk(nullptr);
  Scenario read = scenario;  // the walk could change it
  walk.walk("", read);
  return std::move(walk).take_found();
}

}  // namespace faultline::harness
