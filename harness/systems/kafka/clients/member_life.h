// The state of a producer's or a member's node that survives its restarts. Its workload owns it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace faultline::harness {

struct GroupRoster;
class StepInbox;

struct MemberLife {
  std::string node;
  std::int64_t index = 0;    // Among the nodes of its table.
  std::uint32_t sender = 0;  // This id numbers its records (record_number.h).
  /// The member's process in the history. A restarted static member owns its old partitions in the
  /// old generation, so it remains the same process.
  std::optional<std::int32_t> process{};
  std::uint32_t sent = 0;
  std::uint64_t starts = 0;
  std::string refusal{};     // The last error with which the coordinator refused to admit it.
  std::string last_error{};  // Of a producer's calls to its coordinator.
  // Counts of what has succeeded before the healing.
  std::uint64_t assignments = 0;
  std::uint64_t commits = 0;
  std::uint64_t transactions = 0;
  StepInbox* steps = nullptr;     // If it is set, the node does only what steps tell it.
  GroupRoster* roster = nullptr;  // It is set if the member's table has `changes`.
};

}  // namespace faultline::harness
