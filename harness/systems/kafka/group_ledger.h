// What a run keeps about its groups and pipelines while their processes come and go: how much they have done, and what they
// still owe after everything has healed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/topic_partition.h"
#include "harness/systems/kafka/shortfall.h"

namespace faultline::harness {

/// What stays of one member's node over all its starts.
struct MemberLife {
  std::string node;
  /// Of the history. A static member that has restarted owns its old partitions in the old generation, so it stays one process.
  std::optional<std::int32_t> process;
  std::int64_t index = 0;    // among the members of its group
  std::uint32_t sender = 0;  // of a pipeline: numbers its records (harness/systems/kafka/workloads/record_number.h)
  std::uint32_t sent = 0;
  std::uint64_t starts = 0;
  /// Completes the operations of a transaction whose process has ended in the middle of it. Empty if there is none.
  std::function<void()> close_transaction;
};

/// The variant of no-progress in which a group has not committed what it owes.
inline constexpr std::string_view group_behind = "group-behind";

struct GroupLedger {
  /// Why the groups have not proven that they work again; empty if they have.
  Shortfall missing_progress() const {
    for (const auto& [group, partitions] : owed) {
      if (partitions.empty()) continue;
      const auto& [partition, offset] = *partitions.begin();
      const auto error = last_errors.find(group);
      return {std::string(group_behind),
              "group " + group + " had not committed " + to_string(partition) + " up to offset " + std::to_string(offset) +
                  "; the last error was: " + (error == last_errors.end() ? "none" : error->second),
              partition};
    }
    return {};
  }

  std::map<std::string, MemberLife> members;  // by node
  /// By group, from the moment of healing: the offsets that it has yet to reach with a commit.
  std::map<std::string, std::map<TopicPartition, std::int64_t>> owed;
  std::set<std::pair<std::string, TopicPartition>> ever_committed;  // group and partition
  std::map<std::string, std::string> last_errors;                   // by group
  // What has succeeded before the healing.
  std::uint64_t assignments = 0;
  std::uint64_t commits = 0;
  std::uint64_t transactions = 0;
};

}  // namespace faultline::harness
