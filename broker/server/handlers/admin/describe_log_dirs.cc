// DescribeLogDirs: reports the size of each replica in this broker's data directories, and how far
// its log end lags behind the high watermark. It also reports each directory's path and the free
// space on its volume (KIP-827). An offline directory has an error and no replicas. Tagged fields
// carry the progress of compaction, and the data for `faultline health` that Kafka's fields lack.
#include <algorithm>
#include <map>
#include <vector>

#include "base/sort.h"
#include "broker/log/compaction/compactor.h"
#include "broker/node/full_limits.h"
#include "broker/replica/repair/repair.h"
#include "broker/server/handlers/handler.h"
#include "broker/share/manager.h"

namespace faultline {
namespace {

protocol::ReplicaCompaction compaction_of(Partition& partition) {
  if (!partition.log().config().compaction) return {};
  const CompactionProgress& progress = partition.compaction_progress();
  return {
      .clean_end = std::max(partition.log().compaction().clean_end, partition.log_start_offset()),
      .log_end = partition.log_end_offset(),
      .dirty_bytes = partition.compactor().plan().dirty_bytes,
      .passes = progress.passes,
      .percent = progress.percent,
      .failure = progress.failure ? std::string(to_string(progress.failure->code)) : std::string()};
}

using DirectoryResult = decltype(protocol::DescribeLogDirsResponse::results)::value_type;

DirectoryResult describe_directory(HandlerContext context, const LogDirectory& directory) {
  const Duration timeout = std::chrono::milliseconds(context.broker.config().disk_timeout_ms);
  DirectoryResult result;
  result.log_dir = directory.path;
  // If the query fails, the sizes stay -1, which means unknown.
  if (const Result<DiskSpace> space = directory.space(after(context.env.clock.now(), timeout))) {
    result.total_bytes =
        static_cast<std::int64_t>(std::min<std::uint64_t>(space->total_bytes, INT64_MAX));
    result.usable_bytes =
        static_cast<std::int64_t>(std::min<std::uint64_t>(space->free_bytes, INT64_MAX));
  }
  if (directory.failure) result.error_code = ErrorCode::kafka_storage_error;
  return result;
}

void add_replica(DirectoryResult& directory, Partition& partition) {
  const TopicPartition& name = partition.topic_partition();
  if (directory.topics.empty() || directory.topics.back().name != name.topic)
    directory.topics.emplace_back().name = name.topic;
  auto& result = directory.topics.back().partitions.emplace_back();
  result.partition_index = name.partition;
  result.partition_size = static_cast<std::int64_t>(partition.log().size_bytes());
  result.offset_lag =
      std::max<std::int64_t>(partition.high_watermark() - partition.log_end_offset(), 0);
  result.compaction = compaction_of(partition);
  result.unrepaired_offset = first_unrepaired(partition).value_or(-1);
}

protocol::FullLimit describe_limit(std::string_view name,
                                   const std::vector<TopicPartition>& partitions) {
  protocol::FullLimit limit{std::string(name), {}};
  for (const TopicPartition& partition : partitions) {
    if (limit.topics.empty() || limit.topics.back().topic != partition.topic)
      limit.topics.push_back({partition.topic, {}});
    limit.topics.back().partitions.push_back(partition.partition);
  }
  return limit;
}

std::vector<protocol::Strays> describe_strays(Broker& broker) {
  std::vector<StrayLog> strays = broker.strays().current();
  sort_range(strays, std::greater(),
             [](const StrayLog& one) { return std::tie(one.bytes, one.path); });
  std::vector<protocol::Strays> described;
  for (const StrayLog& stray : strays) {
    auto sum = std::ranges::find(described, stray.home->path, &protocol::Strays::log_dir);
    if (sum == described.end()) sum = described.insert(sum, {stray.home->path, 0, 0, stray.path});
    ++sum->count;
    sum->bytes += static_cast<std::int64_t>(stray.bytes);
  }
  return described;
}

}  // namespace

protocol::DescribeLogDirsResponse handle(HandlerContext context,
                                         const protocol::DescribeLogDirsRequest& request) {
  LogDirectories& directories = context.broker.log_directories();
  protocol::DescribeLogDirsResponse response;
  response.tls_report = context.broker.tls_check().run(request.tls_check);
  for (const LogDirectory& directory : directories.all()) {
    if (directory.takes_logs || directory.log_count > 0)
      response.results.push_back(describe_directory(context, directory));
    if (!directory.failure && directory.budget.refuses_writes(context.env.clock.now()))
      response.full_log_dirs.push_back(directory.path);
  }
  response.strays = describe_strays(context.broker);
  response.is_quorum_port_open = context.broker.tls().is_quorum_port_open();
  for (const auto& [name, partitions] : full_limits(context.broker))
    response.full_limits.push_back(describe_limit(name, partitions));
  response.stopped_queues = context.broker.shares().stopped_queues();
  const Time now = context.env.clock.now();
  for (const auto& [name, time] : context.broker.unclean_elections().recent(now))
    response.unclean_elections.push_back({name.topic, name.partition, (now - time) / 1ms});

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

  for (const auto& [name, indexes] : wanted) {
    for (const std::int32_t index : indexes) {
      const auto found = here.find({name, index});
      // As in Kafka, the response omits partitions that are not in a directory.
      if (found == here.end()) continue;
      const LogDirectory* const home = directories.home_of(found->second->id());
      // The log may have been removed while another log's damage was being read.
      if (home == nullptr) continue;
      add_replica(*std::ranges::find(response.results, home->path, &DirectoryResult::log_dir),
                  *found->second);
      here.erase(found);  // Skip the partition if the request repeats it.
    }
  }
  return response;
}

}  // namespace faultline
