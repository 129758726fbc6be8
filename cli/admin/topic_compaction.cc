#include "cli/admin/topic_compaction.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "cli/common/table.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

// The key is (partition, broker).
using ReplicaReports =
    std::map<std::pair<std::int32_t, std::int32_t>, std::optional<client::ReplicaSize>>;

/// Returns an entry for every replica of the topic. The entry is empty if the replica is offline or
/// its broker does not respond.
client::ClientResult<ReplicaReports> ask_replicas(const Administration& cluster,
                                                  const std::string& topic) {
  const client::TopicMetadata metadata =
      TRY(cluster.admin.describe_topic(topic, cluster.deadline()));

  ReplicaReports reports;
  std::map<std::int32_t, std::set<TopicPartition>> brokers;
  for (const auto& [index, partition] : metadata.partitions) {
    for (const std::int32_t broker : partition.replicas) {
      reports.try_emplace({index, broker});
      if (std::ranges::count(partition.offline, broker) == 0)
        brokers[broker].insert({topic, index});
    }
  }

  for (const auto& [broker, partitions] : brokers) {
    const auto directories =
        cluster.admin.describe_log_dirs(broker, cluster.deadline(), partitions);
    if (!directories) continue;
    for (const client::LogDirDescription& directory : *directories) {
      for (const client::ReplicaSize& replica : directory.replicas) {
        if (replica.partition.topic == topic)
          reports[{replica.partition.partition, broker}] = replica;
      }
    }
  }
  return reports;
}

nlohmann::ordered_json compaction_row(std::int32_t partition, std::int32_t broker,
                                      const std::optional<client::ReplicaSize>& report) {
  nlohmann::ordered_json row{
      {"partition", partition}, {"broker", broker}, {"state", report ? "off" : "unknown"}};
  for (const char* key :
       {"bytes", "dirty_bytes", "clean_end", "log_end", "passes", "percent", "failure"})
    row[key] = nullptr;
  if (report) row["bytes"] = report->bytes;
  if (!report || report->compaction.clean_end < 0) return row;

  const protocol::ReplicaCompaction& compaction = report->compaction;
  const char* resting_state = compaction.failure.empty() ? "idle" : "failed";
  row["state"] = compaction.percent >= 0 ? "compacting" : resting_state;
  row["dirty_bytes"] = compaction.dirty_bytes;
  row["clean_end"] = compaction.clean_end;
  row["log_end"] = compaction.log_end;
  row["passes"] = compaction.passes;
  if (compaction.percent >= 0) row["percent"] = compaction.percent;
  if (!compaction.failure.empty()) row["failure"] = compaction.failure;
  return row;
}

std::string compaction_cell_text(const nlohmann::ordered_json& cell) {
  if (cell.is_null()) return "-";
  return cell.is_string() ? cell.get<std::string>() : cell.dump();
}

}  // namespace

client::ClientResult<> print_compaction(const Administration& cluster, const std::string& topic,
                                        bool json) {
  const ReplicaReports reports = TRY(ask_replicas(cluster, topic));
  nlohmann::ordered_json rows = nlohmann::ordered_json::array();
  for (const auto& [replica, report] : reports)
    rows.push_back(compaction_row(replica.first, replica.second, report));
  if (json) {
    fmt::print("{}\n", reports::json_text(rows, 2));
    return {};
  }

  Table table({"PARTITION", "BROKER", "STATE", "BYTES", "DIRTY-BYTES", "CLEAN-END", "LOG-END",
               "PASSES", "PERCENT", "FAILURE"});
  for (const nlohmann::ordered_json& row : rows) {
    std::vector<std::string> cells;
    for (const nlohmann::ordered_json& cell : row) cells.push_back(compaction_cell_text(cell));
    table.add(std::move(cells));
  }
  table.print();
  return {};
}

}  // namespace faultline::cli
