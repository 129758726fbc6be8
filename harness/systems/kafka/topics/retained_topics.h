// What a run does for topics whose records expire: it gives the checker their limits, and the age
// and size of each record. So the history shows whether a deletion came too early.
#pragma once

#include <optional>
#include <string>

#include "checkers/log/check_log.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// A topic's retention.ms and retention.bytes. An unset limit deletes nothing.
struct RetentionLimits {
  std::optional<Duration> age;
  std::optional<std::int64_t> bytes;
};

/// Leaves out an age that no record of this run can have reached yet.
RetentionLimits retention_limits(const RunState& state, const std::string& topic);

/// Returns whether the records below `log_start` may be deleted now because of their age.
bool has_expired_below(const RunState& state, const TopicPartition& partition,
                       std::int64_t log_start);

/// Adds a policy for each partition whose log start has moved.
void promise_retention(RunState& state, checkers::LogPromises& promises);

/// Gives the sent records of those partitions their timestamps and sizes. Compacted records get
/// their timestamps too, if a producer's clock was behind.
void add_ages_and_sizes(const RunState& state, const checkers::LogPromises& promises,
                        checkers::LogHistory& history);

}  // namespace faultline::harness
