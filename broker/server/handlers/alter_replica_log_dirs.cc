// AlterReplicaLogDirs: a broker has one data directory, so a replica is where it is asked to be, or cannot get there. Kafka's
// reassignment tool asks when a plan names directories, and asks again until the replica has come to this broker.
#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::AlterReplicaLogDirsResponse handle(HandlerContext context, const protocol::AlterReplicaLogDirsRequest& request) {
  const auto code_of = [&](const std::string& path, const std::string& topic, std::int32_t index) {
    if (path != context.broker.config().log_dirs) return ErrorCode::log_dir_not_found;
    const auto replica = context.broker.replicas().partition(topic, index);
    if (replica) return ErrorCode::none;
    return replica.error().code == ErrorCode::kafka_storage_error ? replica.error().code : ErrorCode::replica_not_available;
  };
  protocol::AlterReplicaLogDirsResponse response;
  for (const auto& directory : request.dirs) {
    for (const auto& topic : directory.topics) {
      auto& responses = response.results.emplace_back();
      responses.topic_name = topic.name;
      for (const std::int32_t index : topic.partitions)
        responses.partitions.push_back({index, code_of(directory.path, topic.name, index)});
    }
  }
  return response;
}

}  // namespace faultline
