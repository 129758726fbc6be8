#include "cli/cluster/network_faults.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/text.h"

namespace faultline::cli {
namespace {

// Reads a list of node ids, "servers" and "clients".
Result<std::set<std::int32_t>> ids_in(const LocalCluster& cluster, std::string_view list) {
  std::set<std::int32_t> ids;
  for (const std::string_view word : list_items(list, ",")) {
    if (word == "clients") {
      ids.insert(clients_id);
    } else if (word == "servers") {
      for (const auto& [id, node] : cluster.state().nodes) ids.insert(id);
    } else if (const auto id = integer_value<std::int32_t>(word)) {
      ids.insert(TRY(cluster.node(*id))->id);
    } else {
      return Error(Errc::invalid_argument,
                   fmt::format("expected a node's number, 'servers' or 'clients', got '{}'", word));
    }
  }
  return ids;
}

Result<LinkFault> fault_of(const LocalCluster& cluster, const ClusterOptions& options) {
  const std::set<std::int32_t> nodes = TRY(ids_in(cluster, options.nodes));
  std::set<std::int32_t> peers = TRY(ids_in(cluster, options.peers));
  std::erase_if(peers, [&](std::int32_t id) { return nodes.contains(id); });
  if (nodes.empty() || peers.empty())
    return Error(Errc::invalid_argument, "one of the two sides is empty, so no link would be hit");
  return LinkFault{{nodes.begin(), nodes.end()},
                   {peers.begin(), peers.end()},
                   options.is_one_way,
                   options.delay_ms};
}

// The proxy can take a node's port only while the node is down.
Result<> move_all_behind_proxy(LocalCluster& cluster, std::int64_t timeout_ms) {
  std::vector<std::int32_t> ids;
  for (const auto& [id, node] : cluster.state().nodes) {
    if (node.back_port != 0) continue;
    if (state_of(node.process) == ProcessState::paused)
      return Error(Errc::closed,
                   fmt::format("node {0} is paused, and the first network fault must restart it; "
                               "`faultline cluster resume {0}` resumes it",
                               id));
    ids.push_back(id);
  }
  if (!ids.empty())
    fmt::print(stderr,
               "Network faults need a proxy, so each node is restarted once, at the same address.\n"
               "`faultline cluster up --proxy` creates a cluster that does not need this.\n");

  for (const std::int32_t id : ids) {
    const bool runs = state_of(cluster.state().nodes.at(id).process) == ProcessState::running;
    if (runs) TRY(cluster.stop({id}, timeout_ms, [](std::int32_t) {}));
    TRY(cluster.move_behind_proxy(id));
    if (!runs) continue;

    TRY(cluster.start({id}));
    TRY(cluster.wait_ready({id}, timeout_ms));
    TRY(cluster.wait_in_sync(id, timeout_ms));
    fmt::print(stderr, "node {} serves behind the proxy\n", id);
  }
  return {};
}

std::string side_text(std::vector<std::int32_t> ids) {
  const bool has_clients = std::erase(ids, clients_id) > 0;
  if (ids.empty()) return "the clients";
  return fmt::format("node{} {}{}", ids.size() == 1 ? "" : "s", fmt::join(ids, ", "),
                     has_clients ? " + the clients" : "");
}

}  // namespace

Result<> add_link_fault(LocalCluster& cluster, const ClusterOptions& options) {
  const LinkFault fault = TRY(fault_of(cluster, options));
  if (std::ranges::all_of(cluster.state().nodes, [](const auto& entry) {
        return state_of(entry.second.process) == ProcessState::gone;
      }))
    return Error(Errc::closed, "no node is running; `faultline cluster up` starts them");
  TRY(move_all_behind_proxy(cluster, options.timeout_ms));

  // A new delay of the same links replaces the old one.
  std::vector<LinkFault> faults = cluster.state().faults;
  std::erase_if(faults, [&](LinkFault other) {
    if (other.delay_ms != 0 && fault.delay_ms != 0) other.delay_ms = fault.delay_ms;
    return other == fault;
  });
  faults.push_back(fault);
  TRY(cluster.set_faults(std::move(faults)));
  fmt::print("{}\n", link_fault_text(fault));
  return {};
}

std::string link_fault_text(const LinkFault& fault) {
  return fmt::format(
      "{} {} {} {} {}",
      fault.delay_ms == 0 ? "partition" : fmt::format("delay of {} ms", fault.delay_ms),
      fault.is_one_way ? "from" : "between", side_text(fault.nodes),
      fault.is_one_way ? "to" : "and", side_text(fault.peers));
}

}  // namespace faultline::cli
