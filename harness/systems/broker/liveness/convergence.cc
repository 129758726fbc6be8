#include "harness/systems/broker/liveness/convergence.h"

#include <algorithm>
#include <string>

#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {

LivenessFailure not_converged(std::span<const TopicPartition> partitions, RunningServers servers,
                              const std::function<bool(std::int32_t broker)>& counts) {
  const metadata::ClusterImage* image = newest_image(servers);
  if (image == nullptr) return {"no-metadata", "no process runs that knows the cluster's metadata"};
  for (const TopicPartition& partition : partitions) {
    const metadata::TopicImage* topic = image->topic(partition.topic);
    if (topic == nullptr) return {"no-topic", "there is no topic " + partition.topic};
    // A client may have created a deleted topic again.
    if (partition.partition >= std::ssize(topic->partitions))
      return {"no-topic", "there is no partition " + to_string(partition)};
    const metadata::PartitionRecord& record =
        topic->partitions.at(static_cast<std::size_t>(partition.partition));

    if (record.leader < 0)
      return {"leaderless", to_string(partition) + " has no leader", partition};
    const auto wanted = std::count_if(record.replicas.begin(), record.replicas.end(), counts);
    const auto in_sync = std::count_if(record.isr.begin(), record.isr.end(), counts);
    if (in_sync != wanted) {
      return {"out-of-sync",
              to_string(partition) + " has " + std::to_string(in_sync) + " of " +
                  std::to_string(wanted) + " replicas in sync",
              partition};
    }
  }
  return {};
}

LivenessFailure not_as_asked(const BrokerState& state, std::span<const TopicPartition> partitions,
                             RunningServers servers) {
  const metadata::ClusterImage* image = newest_image(servers);
  for (const TopicPartition& partition : partitions) {
    const auto& record =
        image->topic(partition.topic)->partitions.at(static_cast<std::size_t>(partition.partition));
    const auto topic = std::ranges::find(state.spec.topics, partition.topic, &Topic::name);
    const auto wanted = static_cast<std::size_t>(replication_of(state.scenario, *topic));
    const auto moves_it = [&](const TimedAction& action) {
      return partition_of(action) == partition && action.replicas.size() == record.replicas.size();
    };
    if (record.replicas.size() != wanted && std::ranges::none_of(state.spec.actions, moves_it)) {
      return {"replica-count",
              to_string(partition) + " has " + std::to_string(record.replicas.size()) +
                  " replicas, and was to have " + std::to_string(wanted),
              partition};
    }
    if (record.leader != record.replicas.front() && state.restores_leaders)
      return {"preferred-leader", to_string(partition) + " is not led by its preferred leader",
              partition};
  }
  return {};
}

}  // namespace faultline::harness
