#include "harness/systems/kafka/monitors/served_log.h"

#include "harness/systems/kafka/monitors/cluster_monitor.h"

namespace faultline::harness {

std::vector<ServedLog> served_logs(const TopicPartition& partition,
                                   std::span<const RunningServer> servers) {
  std::vector<ServedLog> logs;
  for (const RunningServer& server : servers) {
    if (!server.broker->config().has_broker_role()) continue;
    const metadata::TopicImage* topic = server.broker->image().topic(partition.topic);
    if (topic == nullptr) continue;

    const auto replica = server.broker->replicas().partition(topic->id, partition.partition);
    if (replica && (*replica)->leads())
      logs.push_back({(*replica)->leader_epoch(), server.incarnation,
                      (*replica)->repairs().times_progressed()});
  }
  return logs;
}

}  // namespace faultline::harness
