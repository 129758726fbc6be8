// Follows one share-partition in one state epoch through all its leaders and coordinators:
//
//   what leaders rely on  <=  what coordinators have committed  <=  what leaders have decided
//
// A new leader must load a state between the first two. Clients see a violation only if a crash
// comes at the wrong instant, while these rules need no crash.
#pragma once

#include <map>

#include "checkers/invariants/shares/share_records.h"

namespace faultline::checkers {

/// Each function returns at most one finding, without a subject.
class HandoverWatch {
 public:
  /// Allows deliveries before the first start offset is stored, as Apache Kafka makes them.
  void allow_unstored_start() { needs_stored_start_ = false; }

  /// Notes a leader's state after a step.
  void decided(const ShareRecords& records) { add_progress(decided_, records); }
  /// A coordinator has accepted a write.
  std::vector<Finding> written(const ShareRecords& records) const;
  /// Notes a coordinator's state, once it is or may be committed.
  void committed(const ShareRecords& records);
  /// A leader counts `records` as stored, or tells a member so.
  std::vector<Finding> relied_on(std::int32_t leader_epoch, const ShareRecords& records);
  std::vector<Finding> loaded(std::int32_t leader_epoch, const ShareRecords& records) const;

  /// Notes that an acknowledgement has succeeded. This time and the next are on the true clock.
  void confirmed(std::int32_t leader_epoch, Time now) { confirms_.try_emplace(leader_epoch, now); }
  /// Returns when an acknowledgement first succeeded at a later leader, or no_deadline.
  Time replaced_at(std::int32_t leader_epoch) const;
  /// A leader delivers `offset` for a fetch that was sent at `sent` or later.
  std::vector<Finding> delivered(std::int32_t leader_epoch, std::int64_t offset, Time sent) const;

 private:
  ShareRecords decided_;
  ShareRecords committed_;
  ShareRecords relied_on_;
  std::int32_t relying_epoch_ = -1;  // The highest leader epoch that `relied_on_` is from.
  bool began_without_start_ = false;
  bool needs_stored_start_ = true;
  std::map<std::int32_t, Time> confirms_;  // The first one of each leader epoch.
};

}  // namespace faultline::checkers
