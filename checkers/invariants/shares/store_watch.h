// The stored delivery state of one share group, checked at each step of its coordinator.
//
// A state changes only as an accepted request says, and the coordinator accepts none from a
// replaced leader or from before a reset (KIP-932;
// docs/internals/design/coordinators.md#share-groups).
#pragma once

#include <functional>
#include <map>

#include "checkers/invariants/shares/share_records.h"

namespace faultline::checkers {

struct StoredShare {
  std::int32_t leader_epoch = 0;
  std::int32_t state_epoch = 0;
  ShareRecords records{};

  bool operator==(const StoredShare&) const = default;
};
using StoredShares = std::map<TopicIdPartition, StoredShare>;

struct StoreStep {
  enum class Kind : std::uint8_t { other, read, write, reset };

  Kind kind = Kind::other;
  /// What the accepted request has said. A reset without any deletes states. The start offset of a
  /// read is where it has cut the state, or -1.
  std::vector<std::pair<TopicIdPartition, StoredShare>> requested{};
  bool had_members = false;
  StoredShares after{};
  /// Returns an empty subject if the partition's topic does not exist.
  std::function<Subject(const TopicIdPartition&)> subject_of{};
};

class StoreWatch {
 public:
  explicit StoreWatch(StoredShares loaded = {}) : states_(std::move(loaded)) {}

  /// Every step of the group since the load must be observed. Returns: at most one finding.
  std::vector<Finding> observe(const StoreStep& step);
  const StoredShares& states() const { return states_; }

 private:
  bool is_unused(std::int32_t state_epoch) const;
  StoredShare expected_state(const StoreStep& step, const TopicIdPartition& partition,
                             std::vector<Finding>& findings) const;

  StoredShares states_;
  std::int32_t highest_state_epoch_ = -1;  // It outlasts the deletion of the group.
};

}  // namespace faultline::checkers
