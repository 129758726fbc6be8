#include "harness/real/own_servers.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/campaign/encoding.h"
#include "harness/real/proxied_network.h"
#include "harness/real/readiness.h"
#include "harness/real/real_servers.h"
#include "harness/scenario/scenario_file.h"
#include "harness/steps/step_reader.h"
#include "reports/json_text.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

constexpr std::string_view message_prefix = "faultline tells: ";
constexpr Duration role_poll_interval = 5ms;

using Roles = std::map<std::string, NodeNames, std::less<>>;
using StatusRows = std::vector<std::pair<std::string, std::string>>;

void tell_harness(const nlohmann::ordered_json& message) {
  fmt::print(stderr, "{}{}\n", message_prefix, reports::json_text(message));
}

// A role may have an argument, as in "leader of orders-0", so only the faults name them all.
Roles roles_in(const Deployment& deployment, const Run& run) {
  Roles roles;
  for (const NodeRole& role : run.topology.roles) {
    if (!run.scenario.steps.empty() && !role.word.ends_with(" of ")) roles.try_emplace(role.word);
  }
  for (const FaultSpec& fault : all_faults_of(run.scenario)) {
    std::vector<std::string> words{fault.node};
    for (const NodeGroups::Group& group : fault.groups.groups)
      std::ranges::move(names_in_list(group.members), std::back_inserter(words));
    for (const std::string& word : words) {
      if (find_role(run.topology, word) != nullptr) roles.try_emplace(std::string(role_in(word)));
    }
  }
  for (auto& [role, nodes] : roles) nodes = deployment.resolve(role);
  return roles;
}

StatusRows status_in(const Deployment& deployment) {
  StatusRows rows;
  for (const reports::Row& row : deployment.status()) rows.emplace_back(row.label, row.text);
  return rows;
}

// This copy of the deployment does not hear of the other servers. So a server that takes a role
// again may see no change of it, and claims the role whenever its status changes.
void tell_roles(Env& env, const Deployment& deployment, const std::string& name, Roles roles,
                StatusRows status) {
  while (sleep_until(env.clock.now() + role_poll_interval)) {
    const StatusRows rows = status_in(deployment);
    const bool has_changed = std::exchange(status, rows) != rows;
    if (has_changed) tell_harness({{"status", status}});
    for (auto& [role, known] : roles) {
      const NodeNames nodes = deployment.resolve(role);
      if (std::exchange(known, nodes) != nodes ||
          (has_changed && std::ranges::count(nodes, name) > 0))
        tell_harness({{"role", role}, {"nodes", nodes}});
    }
  }
}

class OwnServers final : public Deployment {
 public:
  explicit OwnServers(Run& run)
      : run_(run),
        servers_(add_real_servers(run, {}, [this](const ServerRoutes&) { return plan(); })) {
    run.place_server = [&run](const std::string& name, const sim::Program&) {
      return run.world.node_named(name);
    };
    own_ = run.scenario.system->deploy(run);
  }

  bool set_up() override { return servers_->await_ready() && own_->set_up(); }
  void start_workload() override { own_->start_workload(); }
  bool drive_workload() override { return own_->drive_workload(); }
  StepPerformer* step_performer() override { return own_->step_performer(); }
  void stop_workload() override { own_->stop_workload(); }
  void settle() override {
    if (servers_->await_ready()) own_->settle();
  }
  void audit() override { own_->audit(); }
  void check() override {
    own_->check();
    servers_->check();
  }

  NodeNames resolve(std::string_view role) const override {
    const auto told = roles_.find(role);
    return told == roles_.end() ? own_->resolve(role) : told->second;
  }
  std::string server_with_id(std::int32_t id) const override { return own_->server_with_id(id); }
  std::string request_at(const Probe& probe) const override { return own_->request_at(probe); }
  void before_end(const std::string& node) override { own_->before_end(node); }
  void on_fault(const FaultSpec& fault, const std::string& node) override {
    if (!servers_->on_fault(fault, node)) own_->on_fault(fault, node);
  }
  void on_pause(const std::string& node, bool is_paused) override {
    servers_->on_pause(node, is_paused);
    own_->on_pause(node, is_paused);
  }
  void on_tick() override { own_->on_tick(); }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows = servers_->status();
    for (const auto& [label, text] : status_.value_or(status_in(*own_)))
      rows.push_back({label, text});
    return rows;
  }
  Deployment& of_servers() override { return *own_; }

 private:
  Result<RealPlan> plan() {
    RealPlan plan;
    plan.files["scenario.toml"] = write_scenario(run_.scenario);
    for (const std::string& name : run_.topology.servers)
      plan.servers[name] = {serve_command, "scenario.toml", std::to_string(run_.seed), name};
    plan.on_line = std::bind_front(&OwnServers::take_line, this);
    return plan;
  }

  // A line that the server's own code has not ended may come before the message.
  bool take_line(const std::string& server, std::string_view line) {
    const std::size_t start = line.find(message_prefix);
    if (start == std::string_view::npos) return false;
    const auto message =
        nlohmann::ordered_json::parse(line.substr(start + message_prefix.size()), nullptr, false);

    if (message.contains("status")) status_ = message.at("status").get<StatusRows>();
    if (message.contains("role"))
      message.at("nodes").get_to(roles_[message.at("role").get<std::string>()]);
    if (message.contains("event")) {
      RunEvent event;
      decode(message.at("event").get<std::string>(), event);
      if (event.node.empty()) event.node = server;
      run_.events.add(std::move(event));
    }
    if (message.contains("anomaly"))
      run_.report({.anomaly = message.at("anomaly").get<std::string>(),
                   .sentence = message.at("text").get<std::string>(),
                   .variant = message.at("variant").get<std::string>()});
    return start == 0 && message.is_object();
  }

  Run& run_;
  std::unique_ptr<Servers> servers_;
  std::unique_ptr<Deployment> own_;
  Roles roles_;  // What the servers have told last.
  std::optional<StatusRows> status_;
};

}  // namespace

std::unique_ptr<Deployment> deploy_own_servers(Run& run) {
  return std::make_unique<OwnServers>(run);
}

Result<> serve_own_server(const Scenario& scenario, std::uint64_t seed, const std::string& name,
                          const std::function<Result<>(const sim::Program&)>& run_on_machine) {
  RunOptions options;
  options.on_event = [](const RunEvent& event) { tell_harness({{"event", encode(event)}}); };
  options.on_finding = [](const checkers::Finding& finding) {
    tell_harness({{"anomaly", finding.anomaly},
                  {"text", to_text(finding.sentence)},
                  {"variant", finding.variant}});
  };

  const SampledScenario sampled = sample(scenario, seed);
  sim::World world(world_options_of(sampled, options));
  Run run(world, sampled, options);
  sim::Program server;
  run.place_server = [&](const std::string& node, sim::Program program) {
    if (node == name) server = std::move(program);
    return world.add_node(node, {node}, [](Env&) {}, {.disk = {}, .clock = {}, .start = false});
  };
  const std::unique_ptr<Deployment> deployment = scenario.system->deploy(run);
  if (!server) return Error(Errc::not_found, name + " was not added with Run::add_node()");

  return run_on_machine([&](Env& real) {
    std::set<std::string> unroutable;
    ProxiedNetwork network(real.network, name, run.topology.servers, [&](const Endpoint& peer) {
      if (!unroutable.insert(peer.host).second) return;
      run.report({.anomaly = std::string(checkers::anomaly::not_checked),
                  .sentence = name + " connects to " + to_string(peer) +
                              ", but a real server can reach only servers"});
    });
    Env env{real.clock, network,      real.disk,    real.random, real.tasks,
            real.trace, real.buggify, real.secrets, real.jobs};

    TaskGroup tasks(env.tasks);
    tasks.spawn("roles", [&, roles = roles_in(*deployment, run), status = status_in(*deployment)] {
      tell_roles(env, *deployment, name, roles, status);
    });
    fmt::print(stderr, "\nfaultline {} ready on {}\n", serve_command, name);
    notify_ready();
    server(env);
  });
}

}  // namespace faultline::harness
