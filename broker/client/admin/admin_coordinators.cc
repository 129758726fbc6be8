#include "broker/client/admin/admin_coordinators.h"

#include <vector>

namespace faultline::client {

ClientResult<std::map<std::int32_t, Leader>> coordinators_of(Cluster& cluster,
                                                             const std::string& topic,
                                                             Time deadline) {
  using protocol::ErrorCode;
  const Metadata metadata = TRY(cluster.describe(std::vector<std::string>{topic}, deadline));
  const TopicMetadata* found = metadata.topic(topic);
  std::map<std::int32_t, Leader> leaders;
  if (found == nullptr || found->error == ErrorCode::unknown_topic_or_partition) return leaders;
  if (found->error == ErrorCode::topic_authorization_failed)
    return ClientError(found->error, "this user lacks Describe on the topic " + topic);
  if (found->error != ErrorCode::none) return ClientError(found->error, topic);

  for (const auto& [index, partition] : found->partitions) {
    if (partition.leader < 0) {
      return ClientError(ErrorCode::coordinator_not_available,
                         to_string(TopicPartition{topic, index}) + " has no leader");
    }
    leaders[index] = {partition.leader, partition.leader_epoch, found->id};
  }
  return leaders;
}

}  // namespace faultline::client
