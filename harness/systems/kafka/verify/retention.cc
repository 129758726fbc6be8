#include "harness/systems/kafka/verify/retention.h"

#include <algorithm>
#include <set>

#include "base/text.h"

namespace faultline::harness::verify {
namespace {

// A broker compares the timestamps of this machine with its own clock.
constexpr Duration clock_difference_max = 100ms;
constexpr std::int64_t retention_ms_max = Duration::max() / 8 / 1ms;

// The most that a record takes beside its value: a batch of its own, its headers, and the marker of
// its transaction. A codec may add a sixth of the value.
constexpr std::size_t stored_bytes_beside_value = 320;

// Returns the lowest limit that deletes records, or nothing.
std::optional<std::int64_t> strictest_limit(const TrimmedLog& log, const std::string& key) {
  std::optional<std::int64_t> strictest;
  for (const TopicSettings& settings : log.settings) {
    const auto policy = settings.find("cleanup.policy");
    if (!settings.contains(key) || (policy != settings.end() && !policy->second.contains("delete")))
      continue;
    const std::optional<std::int64_t> limit = integer_value<std::int64_t>(settings.at(key));
    if (limit && *limit >= 0) strictest = std::min(*limit, strictest.value_or(*limit));
  }
  return strictest;
}

}  // namespace

void promise_retention(const std::vector<TrimmedLog>& logs, std::size_t record_bytes,
                       checkers::LogHistory& history, checkers::LogPromises& promises) {
  std::set<checkers::PartitionIndex> limited;
  for (const TrimmedLog& log : logs) {
    checkers::RetentionPolicy policy{.partition = log.partition,
                                     .log_start = log.log_start,
                                     .retention_bytes = strictest_limit(log, "retention.bytes"),
                                     .resets_to_start = true};
    if (const std::optional<std::int64_t> ms = strictest_limit(log, "retention.ms"))
      policy.retention = std::min(*ms, retention_ms_max) * 1ms - clock_difference_max;
    if (!policy.retention && !policy.retention_bytes) continue;
    promises.retention.push_back(policy);
    limited.insert(log.partition);
  }
  if (limited.empty()) return;

  const auto bytes =
      static_cast<std::int32_t>(record_bytes + (record_bytes / 6) + stored_bytes_beside_value);
  history.attributes.resize(history.records.size());
  for (const checkers::LogOperation& send : history.operations) {
    for (auto [r, end] = history.sent_range(send); r < end; ++r) {
      if (!limited.contains(history.records[r].partition)) continue;
      history.attributes[r].timestamp = send.invoked;
      history.attributes[r].bytes = bytes;
    }
  }
}

}  // namespace faultline::harness::verify
