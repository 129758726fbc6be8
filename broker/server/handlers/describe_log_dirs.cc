// DescribeLogDirs: the size of each replica in this broker's data directory, and how far its log end is behind the high
// watermark; the directory's path, and the free space on its volume (KIP-827). A tagged field tells the progress of compaction.
#include <algorithm>
#include <map>
#include <vector>

#include "broker/log/compaction/compactor.h"
#include "broker/server/handlers/handler.h"

namespace faultline {
namespace {

protocol::ReplicaCompaction compaction_of(Partition& partition) {
  if (!partition.log().config().compaction) return {};
  const CompactionProgress& progress = partition.compaction_progress();
  return {.clean_end = std::max(partition.log().compaction().clean_end, partition.log_start_offset()),
          .log_end = partition.log_end_offset(),
          .dirty_bytes = partition.compactor().plan().dirty_bytes,
          .passes = progress.passes,
          .percent = progress.percent,
          .failure = progress.failure ? std::string(to_string(progress.failure->code)) : std::string()};
}

}  // namespace

protocol::DescribeLogDirsResponse handle(HandlerContext context, const protocol::DescribeLogDirsRequest& request) {
  const Duration timeout = std::chrono::milliseconds(context.broker.config().disk_timeout_ms);
  const Result<DiskSpace> space = context.env.disk.space(after(context.env.clock.now(), timeout));
  std::map<TopicPartition, std::shared_ptr<Partition>> here;
  for (const std::shared_ptr<Partition>& partition : context.broker.replicas().partitions())
    here[partition->topic_partition()] = partition;
  std::map<std::string, std::vector<std::int32_t>> wanted;
  if (request.topics) {
    for (const auto& topic : *request.topics) {
      std::vector<std::int32_t>& indexes = wanted[topic.topic];
      indexes.insert(indexes.end(), topic.partitions.begin(), topic.partitions.end());
    }
  } else {
    for (const auto& [name, partition] : here) wanted[name.topic].push_back(name.partition);
  }
  protocol::DescribeLogDirsResponse response;
  auto& directory = response.results.emplace_back();
  directory.log_dir = context.broker.config().log_dirs;
  if (space) {  // otherwise -1: not known
    directory.total_bytes = static_cast<std::int64_t>(std::min<std::uint64_t>(space->total_bytes, INT64_MAX));
    directory.usable_bytes = static_cast<std::int64_t>(std::min<std::uint64_t>(space->free_bytes, INT64_MAX));
  }
  for (const auto& [name, indexes] : wanted) {
    auto topic = decltype(directory.topics)::value_type{};
    topic.name = name;
    for (const std::int32_t index : indexes) {
      const auto found = here.find({name, index});
      if (found == here.end()) continue;  // as Kafka: the response leaves out partitions that are not in the directory
      Partition& partition = *found->second;
      auto& result = topic.partitions.emplace_back();
      result.partition_index = index;
      result.partition_size = static_cast<std::int64_t>(partition.log().size_bytes());
      result.offset_lag = std::max<std::int64_t>(partition.high_watermark() - partition.log_end_offset(), 0);
      result.compaction = compaction_of(partition);
      here.erase(found);  // a partition that is named again costs nothing
    }
    if (!topic.partitions.empty()) directory.topics.push_back(std::move(topic));
  }
  return response;
}

}  // namespace faultline
