// IndefinitePool: the indefinite operations that a search has not used yet.
//
// Operations of one kind differ only in their invocation, so they form a *group*, and only the
// earliest unused member is offered. A group that can change only one state is offered only in that
// state. Operations that are distinct only until some event then move to one *common* group. So a
// step of the search does not get slower as unused operations accumulate.
#pragma once

#include <cstdint>
#include <span>
#include <unordered_map>
#include <vector>

#include "checkers/flat_index.h"
#include "checkers/linearizability/search.h"

namespace faultline::linearizability {

class IndefinitePool {
 public:
  /// Requires: `operations` are sorted by invocation, and outlive the pool.
  explicit IndefinitePool(std::span<const SearchOperation> operations);

  /// Returns the group after `group` that may change `state`, and has an unused member that was
  /// invoked before the event `end`. The value no_row stands before the first group and after the
  /// last one.
  std::uint32_t next(std::uint32_t group, std::uint32_t state, std::uint32_t end) const;
  /// Returns the earliest unused operation of a group that next() has returned.
  std::uint32_t earliest(std::uint32_t group) const {
    return groups_[group].members[groups_[group].used];
  }

  /// Requires: `operation` is the earliest of its group.
  void take(std::uint32_t operation);
  /// Requires: `operation` was taken last, of those that were not given back.
  void give_back(std::uint32_t operation);

  /// Moves the next operation that is distinct only until `event` to the common group, unless it is
  /// used. Returns false if there is none.
  bool merge_next(std::uint32_t event);
  /// Reverts the last merge_next(). Requires: all later changes are reverted.
  void unmerge();

 private:
  // The groups with unused members form circular lists, in order of their first invocation. Each
  // list has one more Group as its head.
  struct Group {
    std::vector<std::uint32_t> members{};
    std::uint32_t used = 0;
    std::uint32_t only_in = no_state;
    std::uint32_t first_invoke = no_event;  // A head keeps this value, which ends each search.
    std::uint32_t next = 0;
    std::uint32_t previous = 0;
  };

  // The head of the groups that may change any state.
  static constexpr std::uint32_t general = 0;
  // This group stays first in that list, even while it has no members.
  static constexpr std::uint32_t common = 1;

  std::uint32_t add_group(std::uint32_t only_in, std::uint32_t first_invoke);
  void unlink(std::uint32_t group);
  void relink(std::uint32_t group);
  std::uint32_t next_in_list(std::uint32_t group, std::uint32_t end) const;

  std::span<const SearchOperation> operations_;
  std::vector<Group> groups_;
  std::vector<std::uint32_t> group_of_;
  std::vector<std::uint32_t> to_merge_;  // Groups of one operation, by its `distinct_until`.
  std::size_t merged_ = 0;
  std::unordered_map<std::uint32_t, std::uint32_t> heads_;  // The head for each value of only_in.
};

}  // namespace faultline::linearizability
