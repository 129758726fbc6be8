// Tells the checker of a drill which records the topics' retention was allowed to delete.
//
// Two facts are needed: where each log begins after the final read, and the settings of its topic.
// The checker then requires each record below that offset to be older than retention.ms, or to be
// followed by retention.bytes. Any other deletion is `deleted-early`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "checkers/history.h"
#include "checkers/log/check_log.h"

namespace faultline::harness::verify {

using TopicSettings = std::map<std::string, std::string>;

/// A partition that no longer begins at offset 0.
struct TrimmedLog {
  checkers::PartitionIndex partition{};
  std::int64_t log_start = 0;
  /// The topic's settings at the times at which they are known. The strictest limit counts.
  std::vector<TopicSettings> settings;
};

/// Adds a policy to `promises` for each log whose retention is known, and gives the records of
/// `history` the timestamps and sizes that the policies need. `record_bytes` is the size of a
/// value. A log without known settings gets no policy, so its missing records count as lost.
void promise_retention(const std::vector<TrimmedLog>& logs, std::size_t record_bytes,
                       checkers::LogHistory& history, checkers::LogPromises& promises);

}  // namespace faultline::harness::verify
