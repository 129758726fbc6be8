// Runs the servers of a scenario as real processes of this program, behind the proxy of sim/proxy.
//
// Each server keeps its node in the run's world, and the process lives as long as that node runs.
// So the nemesis, the clients and the checkers are those of a simulated run, and do not know the
// difference: killing the node sends SIGKILL, and a partition of the world cuts real connections.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "harness/run/servers.h"
#include "sim/proxy/proxy.h"

namespace faultline::harness {

/// The listeners of each server, in the order of the system's usual ports.
using ServerRoutes = std::map<std::string, std::vector<sim::proxy::Route>>;

/// How to set up the servers. Paths count from an empty folder, in which all commands run. A
/// command is given by the arguments of `faultline`.
struct RealPlan {
  std::map<std::string, std::string> files;
  std::vector<std::vector<std::string>> set_up;  // These commands run once, in order.
  std::map<std::string, std::vector<std::string>> servers;
  /// Gets each line that a server prints. Returns: whether it was a message, and no line of a log.
  std::function<bool(const std::string& server, std::string_view line)> on_line{};
};

/// A server whose ports are not known in advance prints this, the port by which the others know it,
/// and its real port. The proxy then writes its own address for that port into the file below.
inline constexpr std::string_view listening_prefix = "faultline listens: ";
inline std::string route_file(const Endpoint& known_as) { return "route-" + to_string(known_as); }

/// Adds the servers of the topology. The simulated clients reach them at their names and
/// `usual_ports`. Requires: run.scenario.real is set.
std::unique_ptr<Servers> add_real_servers(
    Run& run, std::vector<std::uint16_t> usual_ports,
    std::function<Result<RealPlan>(const ServerRoutes&)> plan);

}  // namespace faultline::harness
