#include "harness/systems/kafka/spec/exposure.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "broker/config/kafka_keys.h"
#include "broker/config/topic_config.h"
#include "harness/faults/topology.h"
#include "harness/steps/step_reader.h"
#include "harness/system.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {
namespace {

// Returns the nodes that `word` can stand for in a fault that waits for the probe `when`.
NodeNames possible_nodes(const Scenario& scenario, const Topology& topology, std::string_view word,
                         std::string_view when) {
  if (const NodeSet* set = find_set(topology, word)) return set->nodes;
  if (const NodeRole* role = find_role(topology, word)) return role->holders;
  if (word != actor && word != subject) return names_in_list(word);
  const Probe* probe = scenario.system->catalog().find_probe(when);
  return word == actor && probe != nullptr && probe->on_client ? topology.clients
                                                               : topology.servers;
}

bool has_any_of_nodes(const NodeNames& nodes, const NodeNames& wanted) {
  return std::ranges::find_first_of(nodes, wanted) != nodes.end();
}

PossibleFault possible_fault(const Scenario& scenario, const Topology& topology, FaultKind kind,
                             const FaultParameters& stated) {
  const FaultInfo& info = info_of(kind);
  const auto range_of = [](const auto& given, const auto& standard) {
    return given.value_or(standard.value_or(Range<Duration>{}));
  };
  PossibleFault fault{.kind = kind,
                      .lasts = range_of(stated.lasts, info.lasts).high,
                      .latency = range_of(stated.latency, info.latency).high,
                      .by = range_of(stated.by, info.by)};
  if (!has_target(kind, stated)) {
    fault.hits_server = fault.hits_voter = fault.hits_client = true;
    return fault;
  }

  const NodeNames nodes = stated.node.empty()
                              ? topology.usual_victims
                              : possible_nodes(scenario, topology, stated.node, stated.when);
  const bool spares_peers =
      !stated.peer.empty() &&
      !has_any_of_nodes(possible_nodes(scenario, topology, stated.peer, stated.when),
                        topology.servers);
  fault.hits_server = !spares_peers && has_any_of_nodes(nodes, topology.servers);
  fault.hits_voter = fault.hits_server && has_any_of_nodes(nodes, voter_names(scenario));
  fault.hits_client = info.takes_peer || has_any_of_nodes(nodes, topology.clients);
  return fault;
}

bool is_of_wall_clock(FaultKind kind) {
  return kind == FaultKind::clock_step || kind == FaultKind::clock_freeze;
}

}  // namespace

Exposure::Exposure(const Scenario& scenario)
    : scenario_(scenario), longest_run_(scenario.duration + catch_up_bound(scenario)) {
  add_faults();
  add_settings();
}

void Exposure::add_faults() {
  const Topology topology = topology_of(scenario_);
  for (const FaultSpec& fault : all_faults_of(scenario_))
    faults_.push_back(possible_fault(scenario_, topology, fault.kind, fault));
  for (const auto& [name, family] : scenario_.chaos.families) {
    if (const std::optional<FaultKind> kind = family_kind(name, family))
      faults_.push_back(possible_fault(scenario_, topology, *kind, family));
  }
}

void Exposure::add_settings() {
  const auto add = [this](const ConfigMap& settings) {
    for (const auto& [key, value] : settings) settings_.emplace(key, value.text);
  };
  add(spec().cluster.config);
  add(spec().cluster.first_config);
  for (const Topic& topic : spec().topics) add(topic.config);
  for (const TimedAction& action : spec().actions) add(action.config);

  for (const auto& [key, knob] : spec().knobs) {
    for (const ConfigText& value : knob.one_of) settings_.emplace(key, value.text);
    if (!knob.range) continue;
    // A negative number means "no limit", so the strictest value of a range may be 0.
    const auto [low, high] = *knob.range;
    settings_.emplace(key, std::to_string(std::clamp<std::int64_t>(0, low, high)));
    settings_.emplace(key, std::to_string(high));
  }
}

bool Exposure::has_fault(const std::function<bool(const PossibleFault&)>& is_wanted) const {
  return std::ranges::any_of(faults_, is_wanted);
}

bool Exposure::hits_server_with(std::initializer_list<FaultKind> kinds) const {
  return has_fault([&](const PossibleFault& fault) {
    return fault.hits_server && std::ranges::count(kinds, fault.kind) > 0;
  });
}

bool Exposure::is_disturbed() const {
  return has_fault([](const PossibleFault& fault) { return !is_of_wall_clock(fault.kind); });
}

bool Exposure::has_disturbed_servers() const {
  return has_fault([](const PossibleFault& fault) {
    return fault.hits_server && !is_of_wall_clock(fault.kind);
  });
}

bool Exposure::moves_replicas() const {
  return any_admin_does(scenario_, AdminAction::reassign) ||
         any_admin_does(scenario_, AdminAction::move_coordinator);
}

bool Exposure::has_failover() const { return has_disturbed_servers() || moves_replicas(); }

bool Exposure::loses_records() const {
  const bool elects_uncleanly =
      states_text({"unclean.leader.election.enable"}, "true") ||
      std::ranges::count(spec().actions, ActionKind::unclean_leader, &TimedAction::kind) > 0;
  return (elects_uncleanly && has_disturbed_servers()) || has_fault([](const PossibleFault& fault) {
           return fault.hits_server && may_lose_unsynced(fault.kind);
         });
}

bool Exposure::has_value(Keys keys, const std::function<bool(std::string_view)>& is_wanted) const {
  // Each seed of such a scenario gives some keys random values.
  if (std::ranges::count(scenario_.swarm, SwarmGroup::settings) > 0) return true;
  for (const std::string_view key : keys) {
    for (auto [at, end] = settings_.equal_range(key); at != end; ++at) {
      if (is_wanted(at->second)) return true;
    }
  }
  return false;
}

bool Exposure::states(Keys keys) const {
  return has_value(keys, [](std::string_view) { return true; });
}

bool Exposure::states_text(Keys keys, std::string_view part) const {
  return has_value(keys, [&](std::string_view text) { return text.contains(part); });
}

bool Exposure::states_at_most(Keys keys, std::int64_t most) const {
  return has_value(keys, [&](std::string_view text) {
    const std::int64_t number = integer_value<std::int64_t>(text).value_or(-1);
    return number >= 0 && number <= most;
  });
}

bool Exposure::states_ignored_key() const {
  return std::ranges::any_of(settings_, [](const auto& setting) {
    if (const auto* of_topic = topic_config_table().find(setting.first))
      return !of_topic->has_effect;
    const std::optional<KeyClass> of_broker = class_of_broker_key(setting.first);
    return of_broker && of_broker->effect == KeyEffect::harmless;
  });
}

bool Exposure::compacts() const {
  return states_text({"cleanup.policy", "log.cleanup.policy"}, "compact");
}

bool Exposure::deletes_by_retention() const {
  constexpr Duration default_retention = 7 * 24h;
  // Each step of a clock back, or of a broker's clock ahead, can make records look that much older.
  Duration oldest = longest_run_;
  for (const PossibleFault& fault : faults_) {
    if (fault.kind != FaultKind::clock_step) continue;
    const Duration older = std::max(-fault.by.low, fault.hits_server ? fault.by.high : Duration{});
    if (oldest < default_retention) oldest += std::clamp<Duration>(older, 0s, default_retention);
  }

  return oldest >= default_retention ||
         states_at_most({"retention.bytes", "log.retention.bytes"}, INT64_MAX) ||
         states_at_most({"retention.ms", "log.retention.ms"}, oldest / 1ms) ||
         states_at_most({"log.retention.minutes"}, oldest / 1min) ||
         states_at_most({"log.retention.hours"}, oldest / 1h);
}

bool Exposure::has_transactions() const { return !transactional_ids(scenario_).empty(); }

bool Exposure::has_group(const std::function<bool(const Members&)>& is_wanted) const {
  return std::ranges::any_of(spec().groups, is_wanted) ||
         std::ranges::any_of(spec().pipelines, is_wanted);
}

bool Exposure::has_share_group(const std::function<bool(const ShareGroup&)>& is_wanted) const {
  return std::ranges::any_of(spec().share_groups, is_wanted);
}

}  // namespace faultline::harness
