#include "harness/systems/zookeeper/real_ensemble.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/real/real_servers.h"
#include "harness/systems/zookeeper/program_servers.h"
#include "harness/systems/zookeeper/server_host.h"
#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

constexpr std::size_t client_route = 0;
constexpr std::size_t peer_route = 1;

std::string zoo_cfg_text(const zookeeper::ServerConfig& config, const ServerRoutes& routes) {
  std::string text = fmt::format(
      "tickTime={}\nznode.container.checkIntervalMs={}\nsnapshotAfterBytes={}\nsuperDigest={}\n"
      "maxClientCnxns=0\n",
      config.tick_ms, config.container_check_interval_ms, config.snapshot_after_bytes,
      config.super_digest.reveal());
  for (const auto& [id, member] : config.members) {
    // A server tells its peers the address in its own line, unless that is a wildcard. They would
    // then go around the proxy.
    const sim::proxy::Route& route = routes.at(server_name(id))[peer_route];
    const Endpoint address = id == config.id ? Endpoint{"0.0.0.0", route.back.port} : route.front;
    text += fmt::format("server.{}={}:{}{}\n", id, to_string(address), member.election_port,
                        member.is_observer ? ":observer" : "");
  }
  return text;
}

RealPlan plan_real_ensemble(const Run& run, const ServerRoutes& routes) {
  RealPlan plan{.files = {}, .set_up = {{"key", "create", "cluster.key"}}, .servers = {}};
  for (std::int32_t id = 1; id <= std::ssize(run.topology.servers); ++id) {
    const std::string name = server_name(id);
    plan.files[name + "/myid"] = std::to_string(id) + "\n";
    plan.files[name + ".cfg"] =
        zoo_cfg_text(config_of(zookeeper_spec_of(run.scenario), id), routes);
    plan.set_up.push_back({"key", "install", "cluster.key", "--data", name});
    plan.servers[name] = {"zookeeper",
                          "--config",
                          name + ".cfg",
                          "--data",
                          name,
                          "--listen",
                          to_string(routes.at(name)[client_route].back)};
  }
  return plan;
}

}  // namespace

Result<std::vector<std::string>> fit_to_real_ensemble(Scenario& scenario) {
  if (has_program_servers(scenario))
    return Error(Errc::unsupported, "[ensemble.program] works only in the simulator");
  ZooKeeperSpec& spec = scenario.spec.as<ZooKeeperSpec>();
  std::vector<std::string> left_out;
  for (const auto& [workload, word] : names_of(WorkloadKind())) {
    if (!type_of(workload).needs_simulator) continue;
    if (std::erase_if(spec.clients, [&](const auto& one) { return one.workload == workload; }) > 0)
      left_out.push_back(fmt::format("the workload {}", word));
  }
  if (spec.clients.empty())
    return Error(Errc::unsupported, "all of its workloads need the simulator");

  // No key of zoo.cfg sets this.
  const Range<std::int64_t> piece_bytes = Ensemble().snapshot_piece_bytes;
  if (std::exchange(spec.ensemble.snapshot_piece_bytes, piece_bytes) != piece_bytes)
    left_out.emplace_back("ensemble.snapshot_piece_bytes");
  spec.spare_last_copy = false;
  return left_out;
}

std::unique_ptr<Servers> add_real_ensemble(Run& run) {
  return add_real_servers(run, {client_port, peer_port}, [&run](const ServerRoutes& routes) {
    return Result<RealPlan>(plan_real_ensemble(run, routes));
  });
}

}  // namespace faultline::harness::zk
