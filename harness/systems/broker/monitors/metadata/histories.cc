#include "harness/systems/broker/monitors/metadata/histories.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace faultline::harness {
namespace {

// The number of distinct fetch times that are tolerated after a leader and a follower diverge. The
// first is from before the divergence. A fetch that was waiting then may add two more: the leader
// records an idle follower's fetches lazily, and records the fetch again when its wait ends.
constexpr int fetches_from_before = 3;

std::vector<std::shared_ptr<Partition>> partitions_led_by(const Broker& broker) {
  if (!broker.config().has_broker_role()) return {};
  std::vector<std::shared_ptr<Partition>> led = broker.replicas().partitions();
  std::erase_if(led,
                [](const std::shared_ptr<Partition>& partition) { return !partition->leads(); });
  return led;
}

std::optional<Time> last_fetch_of(const Partition& partition, std::int32_t follower) {
  const auto& followers = partition.leading()->followers();
  const auto progress = followers.find(follower);
  if (progress == followers.end() || !progress->second.log_end()) return std::nullopt;
  return progress->second.caught_up_at();
}

std::vector<HistoryMonitor::Server> quorum_servers(const Hosts& hosts) {
  std::vector<HistoryMonitor::Server> servers;
  servers.reserve(hosts.size());
  for (const auto& host : hosts) {
    const Broker* const broker = host->broker();
    if (broker == nullptr) continue;
    // Whether a server still leads partitions matters only once it has seen a different history.
    const bool has_met_other = !broker->quorum().nodes_of_other_histories().empty();
    servers.push_back(
        {host->name(), &broker->quorum(), !has_met_other || !partitions_led_by(*broker).empty()});
  }
  return servers;
}

}  // namespace

BrokerHistories::BrokerHistories(WatchedCluster& cluster)
    : Monitor(cluster, Works::always),
      histories_(state_.run, [this] { return quorum_servers(cluster_.hosts()); }) {}

void BrokerHistories::tick(RunningServers /*servers*/) {
  histories_.tick();
  if (state_.run.is_beyond_fault_model()) check_fetches();
}

// Reports a leader that goes on serving the fetches of a follower from another history.
void BrokerHistories::check_fetches() {
  const Hosts& hosts = cluster_.hosts();
  const auto before = std::exchange(served_, {});
  for (const auto& leader : hosts) {
    for (const auto& follower : hosts) {
      const bool both_run = leader->broker() != nullptr && follower->broker() != nullptr;
      if (!both_run || !histories_.diverge(leader->name(), follower->name())) continue;

      for (const std::shared_ptr<Partition>& partition : partitions_led_by(*leader->broker())) {
        const std::optional<Time> last = last_fetch_of(*partition, follower->node_id());
        if (!last) continue;
        const std::tuple key(leader->name(), follower->name(), std::string(partition->name()));
        Fetches& fetches = served_[key];
        if (before.contains(key)) fetches = before.at(key);
        if (std::exchange(fetches.last, *last) != *last) ++fetches.count;
        if (fetches.count <= fetches_from_before) continue;
        histories_.report(checkers::anomaly::histories_mixed, follower->name(),
                          "replicates " + std::get<2>(key) + " from " + leader->name() +
                              ", which has another history");
      }
    }
  }
}

}  // namespace faultline::harness
