#include "harness/systems/zookeeper/system.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/coordination/rules.h"
#include "checkers/rule_needs.h"
#include "harness/programs/fixed_environment.h"
#include "harness/programs/server_programs.h"
#include "harness/scenario/memory_estimate.h"
#include "harness/scenario/sampling.h"
#include "harness/system.h"
#include "harness/systems/zookeeper/built_in_scenarios.h"
#include "harness/systems/zookeeper/decoder.h"
#include "harness/systems/zookeeper/deployment.h"
#include "harness/systems/zookeeper/explainer.h"
#include "harness/systems/zookeeper/external_ensemble.h"
#include "harness/systems/zookeeper/program_servers.h"
#include "harness/systems/zookeeper/real_ensemble.h"
#include "harness/systems/zookeeper/script_files.h"
#include "harness/systems/zookeeper/spec.h"
#include "harness/systems/zookeeper/step_kinds.h"
#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "zookeeper/catalog/bugs.h"
#include "zookeeper/catalog/probes.h"

namespace faultline::harness {
namespace zk {
namespace {

// A client's name is a part of the paths that it creates.
constexpr std::size_t client_name_bytes_max = 249;

Catalog zookeeper_catalog() {
  Catalog catalog{
      .name = "zookeeper",
      .bugs = {bugs::of_zookeeper.begin(), bugs::of_zookeeper.end()},
      .probes = {probes::of_zookeeper_service.begin(), probes::of_zookeeper_service.end()},
      .rules = {coordination::rules.begin(), coordination::rules.end()},
      .scenario_folder = "zookeeper/",
      .scenarios = {built_in_scenarios().begin(), built_in_scenarios().end()},
      .program = "faultline"};
  catalog.probes.insert(catalog.probes.end(), probes::of_quorum.begin(), probes::of_quorum.end());
  catalog.bugs.push_back(&bugs::histories_not_compared);
  return catalog;
}

// The costs are from the peak memory of runs with many clients and many steps.
void check_memory(const Scenario& scenario, Problems& problems) {
  constexpr std::int64_t bytes_of_client = 200'000;
  constexpr std::int64_t bytes_of_step = 1000;
  const std::vector<ClientSpec>& clients = zookeeper_spec_of(scenario).clients;

  MemoryEstimate memory;
  for (std::size_t i = 0; i < clients.size(); ++i) {
    if (clients[i].workload == WorkloadKind::steps) continue;
    const Duration period =
        mean_pause(clients[i].every) + 2 * mean_latency(scenario.network.latency);
    const std::int64_t steps = scenario.duration / period;
    memory.add(capped_product({clients[i].count, bytes_of_client + steps * bytes_of_step}),
               item_path("client", i), "the steps of these clients",
               "lower 'duration' or 'count', or raise 'every'");
  }
  memory.check(problems);
}

ZooKeeperSpec& changed_spec_of(Scenario& scenario) { return scenario.spec.as<ZooKeeperSpec>(); }

class ZooKeeperSystem final : public System,
                              public Targeting,
                              public Hosting,
                              public Shrinking,
                              public Hunting,
                              public Reporting {
 public:
  ZooKeeperSystem() : System(zookeeper_catalog()) {}

  Spec default_spec() const override { return Spec(ZooKeeperSpec()); }
  std::optional<bool> applies_rule(const Scenario& scenario,
                                   const checkers::Rule& rule) const override {
    using enum checkers::RuleNeed;
    const checkers::RuleNeed need = checkers::need_of(rule);
    if (need == quorum_state) return !has_program_servers(scenario);
    if (need == property) return !scenario.properties.empty();
    return need == nothing || need == linearizability;
  }
  std::unique_ptr<Deployment> deploy(Run& run) const override {
    if (run.scenario.real) return deploy_external_ensemble(run, add_real_ensemble(run));
    if (!has_program_servers(run.scenario)) return deploy_ensemble(run);
    return deploy_external_ensemble(run, add_program_servers(run));
  }
  Result<std::vector<std::string>> fit_to_real_servers(Scenario& scenario) const override {
    return fit_to_real_ensemble(scenario);
  }
  void record_environment(Scenario& scenario, bool is_from_report) const override {
    if (has_program_servers(scenario))
      harness::record_environment(changed_spec_of(scenario).ensemble.program, is_from_report);
  }
  bool is_forkable(const Scenario& scenario) const override {
    return !has_program_servers(scenario);
  }
  std::vector<ExternalProgram> external_programs(const Scenario& scenario) const override {
    if (!has_program_servers(scenario)) return {};
    return {external_program(zookeeper_spec_of(scenario).ensemble.program)};
  }
  bool can_reach(const Probe&, const Scenario& scenario) const override {
    return !has_program_servers(scenario) && !scenario.real;
  }
  std::vector<reports::Row> conditions(const Scenario& scenario) const override {
    if (scenario.real) return real_conditions(scenario, checks_inside_servers);
    if (!has_program_servers(scenario)) return {};
    return {behaviour_row(zookeeper_spec_of(scenario).ensemble.program)};
  }
  std::vector<const StepKind*> step_kinds() const override { return client_step_kinds(); }
  reports::Decoder decoder() const override { return wire_decoder(); }
  const Explainer* explainer() const override { return &explainer_; }

  Topology topology(const Scenario& scenario) const override {
    const Ensemble& ensemble = zookeeper_spec_of(scenario).ensemble;
    Topology topology{.servers = {}, .own_faults = {FaultKind::stop, FaultKind::wipe}};
    for (std::int64_t id = 1; id <= ensemble.servers.high + ensemble.observers.high; ++id)
      topology.servers.push_back(server_name(id));

    NodeNames lockers;
    for (const ClientSpec& client : single_clients(zookeeper_spec_of(scenario))) {
      topology.clients.push_back(client.name);
      if (client.workload == WorkloadKind::lock || client.workload == WorkloadKind::steps)
        lockers.push_back(client.name);
    }
    if (has_program_servers(scenario)) {
      add_server_program(topology, ensemble.program, topology.servers);
      return topology;
    }

    topology.own_faults.insert(
        topology.own_faults.end(),
        {FaultKind::start_empty, FaultKind::restore_backup, FaultKind::copy_directory,
         FaultKind::found_anew, FaultKind::force_recovery});
    topology.roles = {{std::string(role::leader)}, {std::string(role::follower)}};
    if (!scenario.real) topology.roles.push_back({std::string(role::replaceable)});
    topology.observers = {std::string(role_observer_name)};
    topology.roles.push_back({std::string(role::lock_holder), lockers, true,
                              [has_none = lockers.empty()](std::string_view) {
                                return std::string(has_none ? "no client has workload = \"lock\""
                                                            : "");
                              }});
    topology.files = {"identity",    "identity.copy",   "quorum/log",
                      "quorum/vote", "quorum/promises", "quorum/snapshot-0-0"};
    return topology;
  }

  void check(const Scenario& scenario, Problems& problems) const override {
    const ZooKeeperSpec& spec = zookeeper_spec_of(scenario);
    problems.nodes_are_unknown = !problems.was_read("ensemble") || !problems.was_read("client");
    if (problems.nodes_are_unknown) return;

    check_program_servers(scenario, problems);
    if (spec.clients.empty()) problems.add("client", "expected at least one [[client]]");
    for (std::size_t i = 0; i < spec.clients.size(); ++i) {
      if (!spec.clients[i].fencing && spec.clients[i].workload != WorkloadKind::lock)
        problems.add(item_path("client", i) + ".fencing",
                     "only the workload 'lock' takes this key");
      if (spec.clients[i].name.size() > client_name_bytes_max)
        problems.add(item_path("client", i) + ".name",
                     fmt::format("expected at most {} bytes", client_name_bytes_max));
      if (spec.clients[i].workload != WorkloadKind::script && spec.clients[i].scripts.empty())
        continue;
      const std::string problem =
          script::problem_with(zookeeper_scripts(), spec.clients[i].scripts);
      if (!problem.empty()) problems.add(item_path("client", i) + ".scripts", problem);
    }

    std::set<std::string> names;
    for (const ClientSpec& client : single_clients(spec)) {
      const bool is_plain = !client.name.starts_with("server") &&
                            client.name.find_first_of("/ ") == std::string::npos;
      if (!is_plain || !names.insert(client.name).second)
        problems.add("client",
                     "the name '" + client.name +
                         "' is taken, or has a space or a slash; set another with name = ...");
    }
    if (problems.count() == 0) check_memory(scenario, problems);
  }

  void vary_workload(const Scenario& profile, Scenario& sampled,
                     RandomStream& random) const override {
    if (has_program_servers(profile)) return;
    const ZooKeeperSpec& original = zookeeper_spec_of(profile);
    ZooKeeperSpec& spec = changed_spec_of(sampled);
    for (const ClientSpec& client : single_clients(original)) {
      const auto kept = std::ranges::find(spec.clients, client.name, &ClientSpec::name);
      if (kept != spec.clients.end()) kept->every = varied_pauses(client.every, 1, random);
    }
    for (const auto setting : {&Ensemble::snapshot_after_bytes, &Ensemble::snapshot_piece_bytes}) {
      const std::int64_t least = (original.ensemble.*setting).low;
      if (random.chance({1, 8})) spec.ensemble.*setting = {least, least};
    }
  }

  void sample(SampledScenario& sampled) const override {
    ZooKeeperSpec& spec = changed_spec_of(sampled.scenario);
    sampled.fix("servers", spec.ensemble.servers);
    sampled.fix("observers", spec.ensemble.observers);
    sampled.fix("snapshot_after_bytes", spec.ensemble.snapshot_after_bytes);
    sampled.fix("snapshot_piece_bytes", spec.ensemble.snapshot_piece_bytes);

    // The first client is never disabled, so that each run tests something. Nor is one that steps
    // may name.
    std::vector<bool> is_off{false};
    for (std::size_t i = 1; i < spec.clients.size(); ++i) {
      const ClientSpec& client = spec.clients[i];
      is_off.push_back(
          client.workload != WorkloadKind::steps &&
          !sampled.stays(SwarmGroup::clients,
                         "client " + (client.name.empty() ? std::string(name_of(client.workload))
                                                          : client.name)));
    }
    erase_marked(spec.clients, is_off);
    spec.clients = single_clients(spec);
  }

  std::vector<Division> divisions() const override {
    const Division clients{
        "clients",
        [](const Scenario& scenario) { return zookeeper_spec_of(scenario).clients.size(); },
        [](Scenario scenario, const std::vector<bool>& out) {
          erase_marked(changed_spec_of(scenario).clients, out);
          return scenario;
        }};
    const Division servers{
        "servers",
        [](const Scenario& scenario) {
          return static_cast<std::size_t>(zookeeper_spec_of(scenario).ensemble.servers.low - 1);
        },
        [](Scenario scenario, const std::vector<bool>& out) {
          Range<std::int64_t>& count = changed_spec_of(scenario).ensemble.servers;
          count.high = count.low -= std::ranges::count(out, true);
          return scenario;
        }};
    return {clients, servers};
  }

  std::vector<std::string> needs(const Scenario& sampled) const override {
    const ZooKeeperSpec& spec = zookeeper_spec_of(sampled);
    std::vector<std::string> parts{fmt::format("{} server{}", spec.ensemble.servers.low,
                                               spec.ensemble.servers.low == 1 ? "" : "s")};
    for (const ClientSpec& client : spec.clients) parts.push_back("the client " + client.name);
    return parts;
  }

  std::vector<std::string> settings_in_words(const Scenario& sampled) const override {
    std::vector<std::string> words = Reporting::settings_in_words(sampled);
    std::erase_if(words, [](const std::string& word) { return word.starts_with("servers="); });
    words.insert(words.begin(), fmt::format("ZooKeeper with servers={}",
                                            zookeeper_spec_of(sampled).ensemble.servers.low));
    const std::vector<std::string>& command = zookeeper_spec_of(sampled).ensemble.program.command;
    if (!command.empty()) words.insert(words.begin(), "the real program " + command.front());
    return words;
  }

 private:
  const ZooKeeperExplainer explainer_{};
};

}  // namespace
}  // namespace zk

const System& zookeeper_system() {
  static const zk::ZooKeeperSystem system;
  return system;
}

}  // namespace faultline::harness
