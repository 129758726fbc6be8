// Samples the Kafka tables for a seed: which clients run, the shape of the cluster, and the knobs.
#include "harness/scenario/sampling.h"

#include <algorithm>
#include <set>

#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

class SpecSampler {
 public:
  explicit SpecSampler(SampledScenario& sampled)
      : sampled_(sampled), spec_(spec_of(sampled.scenario)) {}

  void run() {
    switch_clients();
    sample_shape();
    sample_core_kind();
    sample_knobs();
    sample_settings();
    // The monitors understand only Faultline's own clients.
    if (!spec_.programs.empty()) spec_.checks.invariants = false;
  }

 private:
  // Switches clients off at random. A run without acknowledgements tests nothing, so at least one
  // producer with acks=all stays on. If the scenario has none, its first producer stays on.
  void switch_clients() {
    if (std::ranges::count(sampled_.scenario.swarm, SwarmGroup::clients) == 0) return;
    if (is_run_by_steps(sampled_.scenario)) return;  // A step may name any client and any topic.

    const std::vector<Producer> all = spec_.producers;
    const auto waits = [](const Producer& client) { return client.acks == Acks::all; };
    std::set<std::string> on;
    for (const Producer& client : all) {
      if (sampled_.stays(SwarmGroup::clients, "producer " + client.name)) on.insert(client.name);
    }

    const bool any = std::any_of(
        all.begin(), all.end(), [&](const Producer& c) { return waits(c) && on.contains(c.name); });
    if (!any && !all.empty()) {
      const auto first = std::find_if(all.begin(), all.end(), waits);
      const Producer& kept = first == all.end() ? all.front() : *first;
      on.insert(kept.name);
      std::erase(sampled_.mask, "producer " + kept.name + " off");
    }

    std::vector<std::string> written;
    for (const Producer& client : all)
      written.insert(written.end(), client.topics.begin(), client.topics.end());
    std::erase_if(spec_.producers,
                  [&](const Producer& client) { return !on.contains(client.name); });
    switch_off(spec_.consumers, "consumer ");
    switch_off(spec_.admins, "admin ");
    switch_off(spec_.groups, "group ");
    switch_off(spec_.share_groups, "share group ");
    switch_pipelines();

    // Remove the compacted topics that are no longer referenced.
    for (const std::string& name : written) {
      if (!compacts(sampled_.scenario, name) || is_named(name) || spec_.topics.size() == 1)
        continue;
      std::erase_if(spec_.topics, [&](const Topic& topic) { return topic.name == name; });
    }
  }

  template <class Client>
  void switch_off(std::vector<Client>& clients, const std::string& kind) {
    std::erase_if(clients, [&](const Client& client) {
      return !sampled_.stays(SwarmGroup::clients, kind + client.name);
    });
  }

  // Switches pipelines off at random, and removes their output topics unless these are referenced
  // elsewhere.
  void switch_pipelines() {
    const std::vector<Pipeline> all = spec_.pipelines;
    switch_off(spec_.pipelines, "pipeline ");
    for (const Pipeline& pipeline : all) {
      if (!is_named(pipeline.to))
        std::erase_if(spec_.topics, [&](const Topic& topic) { return topic.name == pipeline.to; });
    }
  }

  // Returns whether any client or fault explicitly refers to `topic`.
  bool is_named(const std::string& topic) const {
    const auto used_by = [&](const auto& clients) {
      return std::ranges::any_of(clients, [&](const auto& client) {
        return std::ranges::count(client.topics, topic) > 0;
      });
    };
    const auto targets_it = [&](const FaultParameters& fault) {
      return parse_target(fault.node).value_or(Target()).partition.starts_with(topic + "-") ||
             parse_target(fault.peer).value_or(Target()).partition.starts_with(topic + "-");
    };
    const auto changes_it = [&](const TimedAction& action) {
      return partition_of(action).topic == topic;
    };
    return std::ranges::count(spec_.pipelines, topic, &Pipeline::to) > 0 ||
           std::ranges::any_of(spec_.actions, changes_it) || used_by(spec_.producers) ||
           used_by(spec_.consumers) || used_by(spec_.groups) || used_by(spec_.pipelines) ||
           used_by(spec_.share_groups) ||
           std::ranges::any_of(sampled_.scenario.faults, targets_it) ||
           std::ranges::any_of(sampled_.scenario.chaos.families,
                               [&](const auto& family) { return targets_it(family.second); });
  }

  void sample_shape() {
    Cluster& cluster = spec_.cluster;
    sampled_.fix("brokers", cluster.brokers);
    sampled_.fix("voters", cluster.voters);
    sampled_.fix("racks", cluster.racks);
    sampled_.fix("directories", cluster.directories);
    for (Topic& topic : spec_.topics) sampled_.fix("partitions of " + topic.name, topic.partitions);

    if (cluster.dedicated_controllers.low == cluster.dedicated_controllers.high) return;
    // Renaming this stream would change the values that each seed samples.
    const bool dedicated =
        sampled_.source.child("cluster").stream("controllers_apart").chance({1, 2});
    cluster.dedicated_controllers = {dedicated, dedicated};
    if (!dedicated && cluster.voters.high > cluster.brokers.high) cluster.voters = cluster.brokers;
    sampled_.mask.emplace_back(dedicated ? "dedicated controllers" : "controllers are brokers");
  }

  void sample_core_kind() {
    CoreKind& core = spec_.liveness.core;
    if (core != CoreKind::either) return;
    core = sampled_.source.child("cluster").stream("core").chance({1, 2}) ? CoreKind::majority
                                                                          : CoreKind::all;
    sampled_.mask.push_back("core = " + std::string(name_of(core)));

    if (core != CoreKind::majority) return;
    // If the voters changed, the check could not tell which servers are a majority.
    std::erase_if(spec_.admins, [&](const Admin& admin) {
      const bool changes_voters = std::ranges::count(admin.actions, AdminAction::change_voters) > 0;
      if (changes_voters) sampled_.mask.push_back("admin " + admin.name + " off");
      return changes_voters;
    });
  }

  void sample_knobs() {
    for (const auto& [key, knob] : spec_.knobs) {
      if (!sampled_.stays(SwarmGroup::knobs, "knob " + key)) continue;
      RandomStream random = sampled_.source.child("knobs").stream(key);
      const std::string value =
          knob.range ? std::to_string(random.between(knob.range->low, knob.range->high))
                     : random.pick(std::span<const ConfigText>(knob.one_of)).text;
      spec_.cluster.config[key] = ConfigText{value};
      sampled_.mask.push_back("knob " + key + " = " + value);
    }
    spec_.knobs.clear();
  }

  // Gives a few settings that the scenario does not state one of their limits, defaults or named
  // values. A value that contradicts the scenario is left out.
  void sample_settings() {
    constexpr int draws = 4;
    constexpr std::string_view of_servers = "cluster.config.";
    constexpr std::string_view of_topic = "topic[0].config.";
    Scenario& scenario = sampled_.scenario;
    if (std::ranges::count(scenario.swarm, SwarmGroup::settings) == 0) return;

    const std::vector<KeyValues> keys = kafka_setting_values(scenario);
    RandomStream random = sampled_.source.stream("settings");
    for (int i = 0; i < draws; ++i) {
      const auto& [path, values] = random.pick(std::span(keys));
      const bool is_of_topic = path.starts_with(of_topic);
      if (values.empty() || (!is_of_topic && !path.starts_with(of_servers))) continue;
      const Node& value = random.pick(std::span(values));
      const std::string key = path.substr(is_of_topic ? of_topic.size() : of_servers.size());
      ConfigMap& config = is_of_topic ? spec_.topics.front().config : spec_.cluster.config;
      if (may_cause_finding(path, value) || !config.try_emplace(key, plain_text(value)).second)
        continue;

      Scenario alone = scenario;
      alone.faults.clear();
      alone.chaos = {};
      if (problems_of(alone).empty()) {
        sampled_.mask.push_back(path + " = " + plain_text(value));
      } else {
        config.erase(key);
      }
    }
  }

  SampledScenario& sampled_;
  KafkaSpec& spec_;
};

}  // namespace

void KafkaSystem::sample(SampledScenario& sampled) const { SpecSampler(sampled).run(); }

}  // namespace faultline::harness
