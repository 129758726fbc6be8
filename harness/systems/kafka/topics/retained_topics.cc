#include "harness/systems/kafka/topics/retained_topics.h"

#include <algorithm>
#include <set>

#include "harness/systems/kafka/expiries.h"

namespace faultline::harness {
namespace {

// Brokers count whole milliseconds. A real run's clock may also be behind that of its servers.
Duration age_error(const RunState& state) { return 1ms + state.clock_lag(); }

// Returns why the history cannot show whether the topic's deletions were due, if it cannot.
std::string retention_gap(const RunState& state, const std::string& topic) {
  if (state.topics[topic].may_lose_committed)
    return "its settings and faults may lose committed records";
  if (retention_limits(state, topic).age && has_wrong_server_clocks(state))
    return "wrong clocks of brokers change the ages of records";
  return {};
}

// Returns the time that the timestamp of a record shows.
Time stamped_at(const RunState& state, const checkers::LogOperation& send, std::int64_t number) {
  return send.invoked - state.stamps.lag_of(number);
}

// Returns how much older than it is a record of the topic may look by its timestamp.
Duration stamp_lag(const RunState& state, const std::string& topic) {
  return state.topics[topic].has_create_time ? state.stamps.longest_lag(topic) : Duration{};
}

// Compaction may remove a young record in favour of a later one with an old timestamp. Its segment
// then looks older, and may expire.
bool may_age_by_compaction(const RunState& state, const std::string& topic) {
  return state.topics[topic].compacts && stamp_lag(state, topic) > 0s;
}

// Returns the highest age that a broker can see in a record of the topic by now.
Duration oldest_age(const RunState& state, const std::string& topic) {
  // Our own broker keeps a segment for this long after its last append, whatever the clocks say.
  constexpr Duration own_grace = 5min;
  const ClockError error = server_clock_error(state);
  const Duration elapsed = state.now() - Time{} + age_error(state) + error.of_rate;
  if (state.traits.doubts_wall_clock && elapsed < own_grace) return elapsed;

  return elapsed + error.of_steps + stamp_lag(state, topic);
}

std::set<checkers::PartitionIndex> partitions_without_all_sizes(const RunState& state) {
  std::set<checkers::PartitionIndex> partitions;
  for (const checkers::LogRecord& record : state.recorder.history().records) {
    // The positions of consumers are records too, and have no value.
    if (record.value != 0 && !state.stamps.bytes_of(record.value))
      partitions.insert(record.partition);
  }
  return partitions;
}

}  // namespace

RetentionLimits retention_limits(const RunState& state, const std::string& topic) {
  const ResolvedTopic& resolved = state.topics[topic];
  const bool is_reached =
      resolved.retention_age && *resolved.retention_age <= oldest_age(state, topic);
  return {.age = is_reached ? resolved.retention_age : std::nullopt,
          .bytes = resolved.retention_bytes};
}

bool has_expired_below(const RunState& state, const TopicPartition& partition,
                       std::int64_t log_start) {
  const RetentionLimits limits = retention_limits(state, partition.topic);
  if (!limits.age || !retention_gap(state, partition.topic).empty()) return limits.age.has_value();

  // With both limits, the size may be the reason for all but the last segment.
  const auto deleted = state.deleted_below.find(partition);
  std::int64_t from = deleted == state.deleted_below.end() ? 0 : deleted->second;
  if (limits.bytes) from = std::max(from, log_start - 1);

  const checkers::LogHistory& history = state.recorder.history();
  const auto index = history.find_partition(to_string(partition));
  const Time young_since = state.now() - *limits.age + age_error(state);
  const bool has_old_stamps = state.topics[partition.topic].has_create_time;
  const bool may_be_compacted = may_age_by_compaction(state, partition.topic);
  std::set<std::int64_t> later_keys;
  for (auto send = history.operations.rbegin();
       send != history.operations.rend() && send->invoked > young_since; ++send) {
    for (auto [first, r] = history.sent_range(*send); r-- > first;) {
      const checkers::LogRecord& record = history.records[r];
      if (record.partition != index || send->outcome == checkers::Outcome::fail) continue;
      const checkers::RecordAttributes known = history.attributes_of(r);
      if (may_be_compacted && (!later_keys.insert(known.key).second || known.tombstone)) continue;

      const bool is_deleted = record.offset >= from && record.offset < log_start;
      if (send->outcome != checkers::Outcome::ok || !is_deleted) continue;
      if (!has_old_stamps || stamped_at(state, *send, record.value) > young_since) return false;
    }
  }
  return true;
}

void promise_retention(RunState& state, checkers::LogPromises& promises) {
  std::optional<std::set<checkers::PartitionIndex>> unsized;
  const auto lacks_sizes = [&](checkers::PartitionIndex partition) {
    if (!unsized) unsized = partitions_without_all_sizes(state);
    return unsized->contains(partition);
  };
  for (const auto& [partition, log_start] : state.deleted_below) {
    checkers::RetentionPolicy& policy = promises.retention.emplace_back(
        checkers::RetentionPolicy{state.history_partition(partition), log_start, log_start});
    const std::int64_t requested = state.requested_below(partition);
    if (log_start <= requested) continue;

    const RetentionLimits limits = retention_limits(state, partition.topic);
    std::string gap = retention_gap(state, partition.topic);
    if (gap.empty() && limits.bytes && lacks_sizes(policy.partition))
      gap = "transactions and retries without idempotence take space that no client sees";
    // In the simulator the log start moves on after the final read, over compacted records too.
    if (gap.empty() && limits.age && state.traits.reports_deletions &&
        state.topics[partition.topic].compacts)
      continue;
    if (gap.empty() && limits.age && may_age_by_compaction(state, partition.topic))
      gap = "compaction may have left only the old timestamps of a segment";
    if (gap.empty()) {
      policy.deleted_below = requested;
      if (limits.age) policy.retention = *limits.age - age_error(state);
      policy.retention_bytes = limits.bytes;
      policy.resets_to_start = !state.topics[partition.topic].compacts;
    } else if (!state.traits.reports_deletions || limits.age) {
      state.run.result.exemptions.push_back({"retention of " + to_string(partition), gap});
    }
  }
  for (const auto& [partition, offset] : state.entries())
    promises.retention.push_back({partition, offset, offset});
}

void add_ages_and_sizes(const RunState& state, const checkers::LogPromises& promises,
                        checkers::LogHistory& history) {
  std::set<checkers::PartitionIndex> limited;
  std::set<checkers::PartitionIndex> lagging;
  for (const checkers::RetentionPolicy& policy : promises.retention) {
    if (policy.retention || policy.retention_bytes) limited.insert(policy.partition);
  }
  for (const auto& [index, partition] : history.topic_partitions) {
    if (stamp_lag(state, partition.topic) == 0s) continue;
    lagging.insert(index);
    if (state.topics[partition.topic].compacts) limited.insert(index);
  }
  if (limited.empty()) return;

  history.attributes.resize(history.records.size());
  for (const checkers::LogOperation& send : history.operations) {
    for (auto [r, end] = history.sent_range(send); r < end; ++r) {
      if (!limited.contains(history.records[r].partition)) continue;
      history.attributes[r].timestamp = lagging.contains(history.records[r].partition)
                                            ? stamped_at(state, send, history.records[r].value)
                                            : send.invoked;
      if (const auto bytes = state.stamps.bytes_of(history.records[r].value))
        history.attributes[r].bytes = *bytes;
    }
  }
}

}  // namespace faultline::harness
