#include "harness/systems/kafka/explain/live.h"

#include <fmt/format.h>

#include <chrono>
#include <set>
#include <string_view>
#include <utility>

#include "harness/scenario/draw.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness {
namespace {

using harness::Snapshot;

std::string head_lines(std::string_view label, const std::vector<std::string>& items) {
  constexpr std::size_t width = 120;
  std::string text;
  std::string line = fmt::format("  {:<9}", label);
  for (const std::string& item : items) {
    if (line.size() + item.size() > width) text += std::exchange(line, std::string(11, ' ')) + "\n";
    line += " " + item + (&item == &items.back() ? "" : ",");
  }
  return text + line + (items.empty() ? " none\n" : "\n");
}

std::vector<std::string> fault_rates(const harness::Scenario& drawn) {
  std::map<std::string_view, int> counts;
  for (const harness::FaultSpec& fault : drawn.faults) ++counts[harness::info_of(fault.kind).name];
  std::vector<std::string> rates;
  for (const auto& [kind, count] : counts)
    rates.push_back(count == 1 ? fmt::format("1 {}", kind)
                               : fmt::format("{} {} (every {:.1f} s)", count, kind,
                                             std::chrono::duration<double>(drawn.duration / count).count()));
  return rates;
}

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

std::string seed_head(const harness::Scenario& scenario, std::uint64_t seed) {
  const harness::Scenario drawn = harness::draw(scenario, seed).scenario;
  std::vector<std::string> topics;
  for (const harness::Topic& topic : drawn.topics)
    topics.push_back(
        fmt::format("{} (partitions {}, replicas {})", topic.name, topic.partitions.low, harness::replication_of(drawn, topic)));
  std::vector<std::string> settings;
  for (const auto& [key, value] : drawn.cluster.config) settings.push_back(key + "=" + value.text);
  for (const harness::Topic& topic : drawn.topics) {
    for (const auto& [key, value] : topic.config) settings.push_back(topic.name + ": " + key + "=" + value.text);
  }
  if (drawn.buggify) settings.emplace_back("buggify");
  if (drawn.random_schedule) settings.emplace_back("random_schedule");
  return fmt::format("seed {} of {} drew, for {}:\n", seed, drawn.name, harness::format_duration(drawn.duration)) +
         head_lines("brokers", harness::broker_names(drawn)) + head_lines("voters", harness::voter_names(drawn)) +
         head_lines("topics", topics) + head_lines("clients", harness::client_names(drawn)) + head_lines("settings", settings) +
         head_lines("faults", fault_rates(drawn));
}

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
