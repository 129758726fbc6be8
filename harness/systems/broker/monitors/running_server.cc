#include "harness/systems/broker/monitors/running_server.h"

#include <optional>

#include "broker/replica/partition_directories.h"

namespace faultline::harness {

const RunningServer* best_informed(RunningServers servers) {
  const RunningServer* best = nullptr;
  for (const RunningServer& server : servers) {
    if (best == nullptr || server.broker->image().applied() > best->broker->image().applied())
      best = &server;
  }
  return best;
}

const metadata::ClusterImage* newest_image(RunningServers servers) {
  const RunningServer* const best = best_informed(servers);
  return best == nullptr ? nullptr : &best->broker->image();
}

const Partition* replica_in(const Broker& broker, std::string_view directory) {
  if (const std::optional<TopicPartition> name = parse_partition_directory(directory)) {
    const auto served = broker.replicas().partition(name->topic, name->partition);
    if (served) return served->get();
    const bool knows_topic = served.error().code != ErrorCode::unknown_topic_or_partition;
    if (knows_topic && broker.image().removals_as_of() == 0) return nullptr;
  }

  // The broker's metadata may lack the log's topic, because it is starting or the topic was
  // deleted.
  const Partition* found = nullptr;
  broker.replicas().for_each_partition([&](const Partition& partition) {
    if (found == nullptr && partition.log().directory() == directory) found = &partition;
  });
  return found;
}

}  // namespace faultline::harness
