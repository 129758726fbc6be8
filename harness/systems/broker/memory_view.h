// MemoryView reads the state of our simulated brokers from their memory, so it is never late.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "harness/systems/broker/cluster/simulated_brokers.h"
#include "harness/systems/broker/monitors/watched_cluster.h"
#include "harness/systems/kafka/cluster/cluster_view.h"

namespace faultline::harness {

class MemoryView final : public ClusterView {
 public:
  MemoryView(const WatchedCluster& cluster, const SimulatedBrokers& brokers)
      : cluster_(cluster), state_(cluster.state()), brokers_(brokers) {}

  bool begin() override { return true; }
  std::vector<std::int32_t> ids_of(const Target& target) const override;
  Stability stability() override;
  LivenessFailure not_converged() const override;
  Uuid topic_id(const std::string& name) const override;
  std::optional<Uuid> sole_topic(const std::string& name) const override;
  std::vector<ServedLog> served_logs(const TopicPartition& partition) const override;
  std::optional<std::int64_t> replica_lag(const TopicPartition& partition) const override;
  std::vector<reports::Row> status() const override;

 private:
  Stability stability_of(RunningServers servers);
  bool are_partitions_at_rest(const RunningServer& source);

  const WatchedCluster& cluster_;
  const BrokerState& state_;
  const SimulatedBrokers& brokers_;
  Stability last_;
  // Waiting code asks many times a second, so these results are kept until the metadata change.
  std::pair<ImageVersion, bool> at_rest_;
  mutable std::pair<ImageVersion, LivenessFailure> not_converged_;
};

}  // namespace faultline::harness
