// GroupMemory: the memory budget that all groups of a broker share (group.coordinator.max.bytes).
//
// A group estimates an upper bound on its size, which includes the tombstones that would delete it.
// The limit on one group therefore also limits the batch of one step. When the budget runs low, the
// coordinator first rejects new groups, and then the growth of large groups, so that a flood of new
// groups does not stop the active ones. All large groups together get about half of the budget
// (excess.h), so that they do not block new groups. Groups that are loaded from the log are always
// accepted.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>

#include "broker/coordinator/common/excess.h"

namespace faultline::group {

inline constexpr std::size_t group_bytes_max = 32 << 20;
/// An ordinary group has about 60 offsets or 10 members.
inline constexpr std::size_t ordinary_group_bytes = 16 << 10;
/// The maximum number of topic names that one step examines.
inline constexpr std::size_t topic_names_max = 1'000'000;

struct GroupMemory {
  std::size_t bytes_max = 0;
  std::size_t bytes_used = 0;
  coordinator::Excess excess{ordinary_group_bytes};

  /// Records that a group has changed its size. A group that does not exist has size 0.
  void resize(std::size_t before, std::size_t after) {
    bytes_used = bytes_used - before + after;
    excess.remove(before);
    excess.add(after);
  }

  /// Returns how many bytes a group of that size may grow. A new group has size 0.
  std::size_t budget_for(std::size_t group_bytes) const {
    constexpr std::size_t small_group_bytes = 256 << 10;
    const auto budget = [&](std::size_t of_group, std::size_t of_all) {
      return std::min(of_group - std::min(of_group, group_bytes),
                      of_all - std::min(of_all, bytes_used));
    };

    // A new group may fill up to 3/4 of the shared budget, and an existing group up to 7/8. The
    // rest is reserved for existing groups that stay small.
    const std::size_t by_use = group_bytes == 0
                                   ? budget(group_bytes_max, bytes_max / 4 * 3)
                                   : std::max(budget(group_bytes_max, bytes_max / 8 * 7),
                                              budget(small_group_bytes, bytes_max));
    return std::min(by_use, excess.budget_for(group_bytes, bytes_max));
  }

  /// Returns whether a new group of ordinary size, or the growth of a large group, is refused.
  bool is_full() const {
    return budget_for(0) < std::min(ordinary_group_bytes, bytes_max / 4) ||
           excess.is_full(bytes_max);
  }
};

/// Estimates the heap memory of a string, including its slot in a container.
inline std::size_t bytes_of(const std::string& text) { return 48 + text.size(); }
inline std::size_t bytes_of(const std::optional<std::string>& text) {
  return text ? bytes_of(*text) : 0;
}

}  // namespace faultline::group
