// AlterReplicaLogDirs: a running broker does not move a replica between its data directories. So
// unless the replica is already in the requested directory, the request is refused with
// POLICY_VIOLATION, which clients do not retry. Kafka's reassignment tool sends this request when a
// plan names directories, and repeats it until the replica is on this broker.
#include <algorithm>

#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::AlterReplicaLogDirsResponse handle(HandlerContext context,
                                             const protocol::AlterReplicaLogDirsRequest& request) {
  LogDirectories& directories = context.broker.log_directories();
  const auto code_of = [&](const std::string& path, const std::string& topic, std::int32_t index) {
    const auto wanted = std::ranges::find(directories.all(), path, &LogDirectory::path);
    if (wanted == directories.all().end() || !wanted->takes_logs)
      return ErrorCode::log_dir_not_found;
    if (wanted->failure) return ErrorCode::kafka_storage_error;

    const auto replica = context.broker.replicas().partition(topic, index);
    if (replica)
      return directories.home_of((*replica)->id()) == &*wanted ? ErrorCode::none
                                                               : ErrorCode::policy_violation;
    return replica.error().code == ErrorCode::kafka_storage_error
               ? replica.error().code
               : ErrorCode::replica_not_available;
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
