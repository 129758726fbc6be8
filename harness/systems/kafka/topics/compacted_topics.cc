#include "harness/systems/kafka/topics/compacted_topics.h"

#include <algorithm>
#include <string>

#include "harness/systems/kafka/expiries.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {
namespace {

// The checker computes record ages at the invocation of a final read, but records keep ageing until
// the read completes.
Duration longest_final_read(const checkers::LogHistory& history) {
  Duration longest{};
  for (const checkers::LogOperation& operation : history.operations) {
    if (operation.final_read && operation.outcome == checkers::Outcome::ok)
      longest = std::max(longest, operation.completed - operation.invoked);
  }
  return longest;
}

}  // namespace

void promise_compaction(RunState& state, checkers::LogPromises& promises) {
  const Duration final_read = longest_final_read(state.recorder.history());
  // The history also includes the partitions of earlier topics with the same name.
  for (const auto& entry : state.recorder.history().topic_partitions) {
    const TopicPartition& partition = entry.second;
    if (!state.topics[partition.topic].compacts) continue;

    const auto promised = [&](const std::string& key, std::string_view standard) -> Duration {
      if (has_wrong_server_clocks(state)) return {};
      std::int64_t ms = Duration::max() / 1ms;
      for (const std::string_view text :
           state.topic_values(partition.topic, key, "log.cleaner." + key, standard))
        ms = std::min<std::int64_t>(ms, std::stoll(std::string(text)));
      // Brokers count whole milliseconds.
      return std::chrono::milliseconds(ms - 1) - final_read;
    };

    const auto deleted = state.deleted_below.find(partition);
    const std::int64_t start = deleted == state.deleted_below.end() ? 0 : deleted->second;
    promises.retention.push_back({.partition = entry.first,
                                  .log_start = start,
                                  .deleted_below = start,
                                  .compact = true,
                                  .min_compaction_lag = promised("min.compaction.lag.ms", "0"),
                                  .delete_retention = promised("delete.retention.ms", "86400000")});
  }
}

}  // namespace faultline::harness
