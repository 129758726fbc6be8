#include "harness/scenario/draw.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "harness/faults/fault_reach.h"
#include "harness/faults/targets.h"
#include "harness/scenario/enum_names.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/topic_settings.h"

namespace faultline::harness {
namespace {

// More faults of one family in one run than this only repeat themselves.
constexpr std::size_t max_faults_per_family = 10'000;

Duration draw_value(RandomStream random, const Range<Duration>& range) { return random.between(range.low, range.high); }
std::int64_t draw_value(RandomStream random, const Range<std::int64_t>& range) { return random.between(range.low, range.high); }

// The value of a parameter: what the scenario states, else what the kind has, drawn; nothing if the kind does not take it.
template <class T>
std::optional<Range<T>> fix(const RandomSource& source, std::string_view key, const std::optional<Range<T>>& stated,
                            const std::optional<Range<T>>& standard) {
  if (!standard) return std::nullopt;
  const T value = draw_value(source.stream(key), stated ? *stated : *standard);
  return Range<T>{value, value};
}

class Drawing {
 public:
  Drawing(const Scenario& scenario, std::uint64_t seed) : source_(seed) { drawn_.scenario = scenario; }

  DrawnScenario run() && {
    switch_clients();
    switch_code();
    draw_topology();
    draw_core_kind();
    brokers_ = broker_names(drawn_.scenario);
    voters_ = voter_names(drawn_.scenario);
    clients_ = client_names(drawn_.scenario);
    draw_knobs();
    for (FaultSpec& fault : drawn_.scenario.faults) fix_fault(fault);
    draw_families();
    leave_out_misses();
    std::vector<FaultSpec>& faults = drawn_.scenario.faults;
    std::sort(faults.begin(), faults.end(),
              [](const FaultSpec& a, const FaultSpec& b) { return std::tie(a.at.low, a.id) < std::tie(b.at.low, b.id); });
    drawn_.scenario.swarm.clear();
    return std::move(drawn_);
  }

 private:
  bool swarms(SwarmGroup group) const {
    const std::vector<SwarmGroup>& groups = drawn_.scenario.swarm;
    return std::find(groups.begin(), groups.end(), group) != groups.end();
  }

  // Whether `what` stays on under this seed.
  bool stays(SwarmGroup group, const std::string& what) {
    if (!swarms(group)) return true;
    RandomStream random = source_.child("swarm").stream(what);
    if (random.chance({1, 2})) return true;
    drawn_.mask.push_back(what + " off");
    return false;
  }

  // A run in which nothing is acknowledged tests nothing: when all producers were switched off whose acknowledgements are
  // promises, the first of them stays on (the first of all, if there is none).
  void switch_clients() {
    Scenario& scenario = drawn_.scenario;
    if (!swarms(SwarmGroup::clients)) return;
    const std::vector<Producer> all = scenario.producers;
    const auto waits = [](const Producer& client) { return client.acks == Acks::all; };
    std::set<std::string> on;
    for (const Producer& client : all) {
      if (stays(SwarmGroup::clients, "producer " + client.name)) on.insert(client.name);
    }
    const bool any = std::any_of(all.begin(), all.end(), [&](const Producer& c) { return waits(c) && on.contains(c.name); });
    if (!any && !all.empty()) {
      const auto first = std::find_if(all.begin(), all.end(), waits);
      const Producer& kept = first == all.end() ? all.front() : *first;
      on.insert(kept.name);
      std::erase(drawn_.mask, "producer " + kept.name + " off");
    }
    std::vector<std::string> written;
    for (const Producer& client : all) written.insert(written.end(), client.topics.begin(), client.topics.end());
    std::erase_if(scenario.producers, [&](const Producer& client) { return !on.contains(client.name); });
    std::erase_if(scenario.consumers,
                  [&](const Consumer& client) { return !stays(SwarmGroup::clients, "consumer " + client.name); });
    std::erase_if(scenario.admins, [&](const Admin& client) { return !stays(SwarmGroup::clients, "admin " + client.name); });
    std::erase_if(scenario.groups, [&](const Group& client) { return !stays(SwarmGroup::clients, "group " + client.name); });
    switch_pipelines();
    // A compacted topic goes with the last client that names it.
    for (const std::string& name : written) {
      if (!compacts(scenario, name) || is_named(name) || scenario.topics.size() == 1) continue;
      std::erase_if(scenario.topics, [&](const Topic& topic) { return topic.name == name; });
    }
  }

  // The topic of a pipeline's results goes with it, unless another part of the scenario names it.
  void switch_pipelines() {
    Scenario& scenario = drawn_.scenario;
    const std::vector<Pipeline> all = scenario.pipelines;
    std::erase_if(scenario.pipelines,
                  [&](const Pipeline& client) { return !stays(SwarmGroup::clients, "pipeline " + client.name); });
    for (const Pipeline& pipeline : all) {
      if (!is_named(pipeline.to)) std::erase_if(scenario.topics, [&](const Topic& topic) { return topic.name == pipeline.to; });
    }
  }

  bool is_named(const std::string& topic) const {
    const Scenario& scenario = drawn_.scenario;
    const auto used_by = [&](const auto& clients) {
      return std::ranges::any_of(clients, [&](const auto& client) { return std::ranges::count(client.topics, topic) > 0; });
    };
    const auto aims_at = [&](const FaultParameters& fault) {
      return parse_target(fault.node).value_or(Target()).partition.starts_with(topic + "-");
    };
    return has_transactions(scenario, topic) || used_by(scenario.producers) || used_by(scenario.consumers) ||
           used_by(scenario.groups) || used_by(scenario.pipelines) || std::ranges::any_of(scenario.faults, aims_at) ||
           std::ranges::any_of(scenario.chaos.families, [&](const auto& family) { return aims_at(family.second); });
  }

  void switch_code() {
    Scenario& scenario = drawn_.scenario;
    if (scenario.buggify) scenario.buggify = stays(SwarmGroup::code, "buggify");
    if (scenario.random_schedule) scenario.random_schedule = stays(SwarmGroup::code, "random_schedule");
  }

  void draw_topology() {
    Cluster& cluster = drawn_.scenario.cluster;
    const RandomSource source = source_.child("cluster");
    const auto fix_count = [&](const std::string& key, Range<std::int64_t>& range) {
      if (range.low == range.high) return;
      range.low = range.high = draw_value(source.stream(key), range);
      drawn_.mask.push_back(key + " = " + std::to_string(range.low));
    };
    fix_count("brokers", cluster.brokers);
    fix_count("voters", cluster.voters);
    fix_count("racks", cluster.racks);
    for (Topic& topic : drawn_.scenario.topics) fix_count("partitions of " + topic.name, topic.partitions);
    if (cluster.dedicated_controllers.low == cluster.dedicated_controllers.high) return;
    RandomStream random = source.stream("controllers_apart");
    const bool apart = random.chance({1, 2});
    cluster.dedicated_controllers = {apart, apart};
    if (!apart && cluster.voters.high > cluster.brokers.high) cluster.voters = cluster.brokers;
    drawn_.mask.push_back(apart ? "dedicated controllers" : "controllers are brokers");
  }

  void draw_core_kind() {
    CoreKind& core = drawn_.scenario.liveness.core;
    if (core != CoreKind::either) return;
    RandomStream random = source_.child("cluster").stream("core");
    core = random.chance({1, 2}) ? CoreKind::majority : CoreKind::all;
    drawn_.mask.push_back("core = " + std::string(name_of(core)));
    if (core != CoreKind::majority) return;
    // Who is a majority of the voters could not be told if they changed.
    std::erase_if(drawn_.scenario.admins, [&](const Admin& admin) {
      const bool changes_voters = std::ranges::find(admin.actions, AdminAction::change_voters) != admin.actions.end();
      if (changes_voters) drawn_.mask.push_back("admin " + admin.name + " off");
      return changes_voters;
    });
  }

  void draw_knobs() {
    Scenario& scenario = drawn_.scenario;
    for (const auto& [key, knob] : scenario.knobs) {
      if (!stays(SwarmGroup::knobs, "knob " + key)) continue;
      RandomStream random = source_.child("knobs").stream(key);
      const std::string value = knob.range ? std::to_string(random.between(knob.range->low, knob.range->high))
                                           : random.pick(std::span<const ConfigText>(knob.one_of)).text;
      scenario.cluster.config[key] = ConfigText{value};
      drawn_.mask.push_back("knob " + key + " = " + value);
    }
    scenario.knobs.clear();
  }

  void draw_families() {
    Scenario& scenario = drawn_.scenario;
    for (const auto& [name, family] : scenario.chaos.families) {
      if (stays(SwarmGroup::chaos, "chaos." + name)) draw_family(name, family);
    }
    scenario.chaos = Chaos{};
  }

  void draw_family(const std::string& name, const FaultFamily& family) {
    const Chaos& chaos = drawn_.scenario.chaos;
    if (chaos.intensity.numerator == 0) return;
    const Duration until = std::min(chaos.until.value_or(drawn_.scenario.duration), drawn_.scenario.duration);
    const Duration mean = family.every / chaos.intensity.numerator * chaos.intensity.denominator;
    RandomStream intervals = source_.child("chaos").stream(name);
    Duration at = chaos.from;
    for (std::size_t i = 0; i < max_faults_per_family; ++i) {
      at += intervals.exponential(mean) + 1us;
      if (at >= until) return;
      FaultSpec fault;
      static_cast<FaultParameters&>(fault) = family;
      fault.kind = *family_kind(name, family);
      fault.at = {at, at};
      fault.id = name + "-" + std::to_string(i);
      fix_fault(fault);
      drawn_.scenario.faults.push_back(std::move(fault));
    }
  }

  // What misses under this seed only, since the node that it names was not drawn, or has no peer.
  void leave_out_misses() {
    const FaultReach reach(drawn_.scenario);
    std::erase_if(drawn_.scenario.faults, [&](const FaultSpec& fault) { return reach.miss(fault.kind, fault).has_value(); });
  }

  void fix_fault(FaultSpec& fault) {
    const FaultInfo& info = info_of(fault.kind);
    if (fault.id.empty()) fault.id = free_id(std::string(info.name) + "@" + format_duration(fault.at.low));
    const RandomSource source = fault_source(source_.seed(), fault.id);
    const Duration at = draw_value(source.stream("at"), fault.at);
    fault.at = {at, at};
    if (info.takes_node) fault.node = fix_node(source, "node", fault.node.empty() ? "brokers" : fault.node, fault.peer);
    if (info.takes_peer) fault.peer = fix_node(source, "peer", fault.peer, fault.node);
    if (waits_for_target(fault)) fault.delay = fix(source, "delay", fault.delay, {Range<Duration>{}});
    fault.lasts = fix(source, "for", fault.lasts, info.lasts);
    fault.restart_after = fix(source, "restart_after", fault.restart_after, info.restart_after);
    fault.latency = fix(source, "latency", fault.latency, info.latency);
    fault.by = fix(source, "by", fault.by, info.by);
    fault.count = fix(source, "count", fault.count, info.count);
    fault.ppm = fix(source, "ppm", fault.ppm, info.ppm);
    fault.factor = fix(source, "factor", fault.factor, info.factor);
    if (info.share && !fault.share) fault.share = info.share;
  }

  // Two faults of one kind at one time share no stream either.
  std::string free_id(const std::string& wanted) const {
    const auto taken = [&](const std::string& id) {
      return std::any_of(drawn_.scenario.faults.begin(), drawn_.scenario.faults.end(),
                         [&](const FaultSpec& fault) { return fault.id == id; });
    };
    if (!taken(wanted)) return wanted;
    for (int i = 2;; ++i) {
      if (const std::string next = wanted + "#" + std::to_string(i); !taken(next)) return next;
    }
  }

  // One of the nodes that `stated` speaks of, other than the node at the other end of the link.
  std::string fix_node(const RandomSource& source, std::string_view key, const std::string& stated,
                       const std::string& other_end) const {
    std::vector<std::string> nodes = members_meant_by(drawn_.scenario, stated);
    if (stated == "brokers") nodes = brokers_;
    if (stated == "controllers") nodes = voters_;
    if (stated == "clients") nodes = clients_;
    std::erase(nodes, other_end);
    return nodes.empty() ? stated : pick_name(source.stream(key), nodes);
  }

  const RandomSource source_;
  DrawnScenario drawn_;
  std::vector<std::string> brokers_;
  std::vector<std::string> voters_;
  std::vector<std::string> clients_;
};

}  // namespace

RandomSource fault_source(std::uint64_t seed, std::string_view id) { return RandomSource(seed).child("fault").child(id); }

const std::string& pick_name(RandomStream random, const std::vector<std::string>& names) {
  ENSURE(!names.empty());
  const std::uint64_t draw = random.next();
  return *std::max_element(names.begin(), names.end(), [&](const std::string& a, const std::string& b) {
    return std::pair(hash_text(a, draw), a) < std::pair(hash_text(b, draw), b);
  });
}

DrawnScenario draw(const Scenario& scenario, std::uint64_t seed) { return Drawing(scenario, seed).run(); }

}  // namespace faultline::harness
