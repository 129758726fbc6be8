#include "harness/systems/kafka/explain/live.h"

#include <fmt/format.h>

#include <chrono>
#include <set>
#include <string_view>
#include <utility>

namespace faultline::harness {
namespace {

using harness::Snapshot;

std::string live_partition(const Snapshot::Partition& partition) {
  std::string text = partition.leader < 0 ? "no leader" : fmt::format("broker-{} leads", partition.leader);
  text += fmt::format(" in epoch {}", partition.leader_epoch);
  for (const Snapshot::Replica& replica : partition.replicas) {
    if (replica.broker == partition.leader) continue;
    const bool in_sync = replica.standing == Snapshot::Standing::in_sync;
    text += fmt::format("; broker-{} {}", replica.broker,
                        in_sync                                ? "in sync"
                        : replica.role == Snapshot::Role::down ? "down"
                                                               : "lags");
    if (replica.standing == Snapshot::Standing::eligible) text += ", eligible";
    if (replica.role == Snapshot::Role::leader) text += ", believes that it leads";
  }
  return text;
}

std::string live_list(const std::set<std::string>& items, std::string_view if_none) {
  return items.empty() ? std::string(if_none) : fmt::format("{}", fmt::join(items, "; "));
}

}  // namespace

std::string LiveView::changes(const Snapshot& snapshot) {
  std::string lines;
  const auto show = [&](const std::string& subject, const std::string& state) {
    if (std::exchange(shown_[subject], state) == state) return;
    lines += fmt::format("{:7.1f} s  {:<10} {}\n", std::chrono::duration<double>(snapshot.at).count(), subject, state);
  };
  std::set<std::string> down(servers_.begin(), servers_.end());
  std::set<std::string> leaders;
  for (const Snapshot::Server& server : snapshot.servers) {
    down.erase(server.name);
    if (server.leads) leaders.insert(fmt::format("{} leads in term {}", server.name, server.term));
  }
  std::set<std::string> faults;
  for (const Snapshot::Fault& fault : snapshot.faults)
    faults.insert(
        fmt::format("{} {}{}", harness::info_of(fault.kind).name, fault.node, fault.peer.empty() ? "" : " | " + fault.peer));
  show("faults", live_list(faults, "none"));
  show("down", live_list(down, "none"));
  show("quorum", live_list(leaders, "no leader"));
  for (const Snapshot::Partition& partition : snapshot.partitions) show(partition.name, live_partition(partition));
  return lines;
}

}  // namespace faultline::harness
