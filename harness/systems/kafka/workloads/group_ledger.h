// The state that a run keeps about its groups and pipelines across process restarts: how much they
// have done, and what is still expected of them after everything has healed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/time.h"
#include "base/topic_partition.h"
#include "harness/systems/kafka/liveness_failure.h"

namespace faultline::harness {

/// The state of a member's or a producer's node that survives its restarts.
struct MemberLife {
  std::string node;
  /// The member's process in the history. A restarted static member owns its old partitions in the
  /// old generation, so it remains the same process.
  std::optional<std::int32_t> process;
  std::int64_t index = 0;  // The member's index within its group.
  /// This id is used to number the records of a producer or a pipeline's member
  /// (harness/systems/kafka/workloads/record_number.h).
  std::uint32_t sender = 0;
  std::uint32_t sent = 0;
  std::uint64_t starts = 0;
  bool has_owned = false;  // Whether the member has had a partition during the workload.
  std::string refusal{};   // The last error with which the coordinator refused to admit it.
  /// Completes the operations of a transaction that was still open when its process ended. Empty if
  /// there is no such transaction.
  std::function<void()> close_transaction;
};

/// What the members of a share group and their operator tell each other (shares/share_load.h).
struct ShareLedger {
  std::int64_t max_locks = 0;  // The group's limit in force.
  bool must_be_empty = false;  // The operator wants to rewind the group.
  bool is_drained = false;
  /// The highest start offsets that were reported in the drain, and when one last rose.
  std::map<TopicPartition, std::int64_t> drained_to{};
  Time advanced_at{};
  Time delivered_at{};  // When a member last received a record.
};

/// The variant of no-progress in which a group has not committed the expected offsets.
inline constexpr std::string_view group_behind = "group-behind";

struct GroupLedger {
  /// Describes the first required offset that a group has not committed. The result is empty if all
  /// groups have caught up.
  LivenessFailure missing_progress() const {
    for (const auto& [group, partitions] : required) {
      if (partitions.empty()) continue;
      const auto& [partition, offset] = *partitions.begin();
      const auto error = last_errors.find(group);
      return {std::string(group_behind),
              "group " + group + " had not committed " + to_string(partition) + " up to offset " +
                  std::to_string(offset) +
                  "; the last error was: " + (error == last_errors.end() ? "none" : error->second),
              partition};
    }
    for (const auto& [group, share] : shares) {
      if (!are_shares_draining || share.is_drained) continue;
      const auto error = last_errors.find(group);
      return {"share-drain", "share group " + group + " had not drained; the last error was: " +
                                 (error == last_errors.end() ? "none" : error->second)};
    }
    return {};
  }

  std::map<std::string, MemberLife> members;  // The members, keyed by node.
  /// The offsets that each group must still commit. Tracked from the moment of healing.
  std::map<std::string, std::map<TopicPartition, std::int64_t>> required;
  /// After the healing: the offset after the highest that each group has received, how long members
  /// have been busy with records that were new to their groups, and when that last ended.
  std::map<std::string, std::map<TopicPartition, std::int64_t>> caught_up_to;
  Duration catching_up_time{};
  Time caught_up_at{};
  /// Each entry is (group, partition).
  std::set<std::pair<std::string, TopicPartition>> ever_committed;
  std::map<std::string, std::string> last_errors;  // By group or producer node.
  std::map<std::string, ShareLedger> shares;
  bool are_shares_draining = false;
  // Counts of the operations that succeeded before healing.
  std::uint64_t assignments = 0;
  std::uint64_t commits = 0;
  std::uint64_t transactions = 0;
  std::uint64_t accepted = 0;

  std::uint64_t fenced_calls = 0;  // Those that got PRODUCER_FENCED or INVALID_PRODUCER_EPOCH.
};

}  // namespace faultline::harness
