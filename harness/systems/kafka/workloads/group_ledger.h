// What the members of all groups and pipelines know together, across their restarts: what their
// groups have committed, and what is still expected of them after everything has healed.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "base/topic_partition.h"
#include "checkers/log/reset_to_end.h"
#include "harness/systems/kafka/liveness_failure.h"

namespace faultline::harness {

/// The variant of no-progress in which a group has not committed the expected offsets.
inline constexpr std::string_view group_behind = "group-behind";

class GroupLedger {
 public:
  using Offsets = std::map<TopicPartition, std::int64_t>;
  struct ShareLimits {
    std::int64_t max_locks = 0;
  };

  /// Notes a successful commit. One that began after the healing counts towards `required`.
  void note_commit(const std::string& group, const Offsets& offsets, bool is_after_healing);
  bool has_committed(const std::string& group, const TopicPartition& partition) const;
  /// Describes the first required offset that a group has not committed. The result is empty if all
  /// groups have caught up.
  LivenessFailure missing_progress() const;

  /// Notes a record that a member has received after the healing. Returns: whether it is new to the
  /// group.
  bool note_late_record(const std::string& group, const TopicPartition& partition,
                        std::int64_t offset);
  /// Notes that a member was busy with such new records in this period.
  void note_catching_up(Time since, Time now);
  /// Returns how long any member has been busy with them. That time is no stall.
  Duration catching_up_time() const { return catching_up_time_; }

  void note_error(const std::string& group, const std::string& text) { last_errors_[group] = text; }
  void forget_errors() { last_errors_.clear(); }
  /// Returns an empty string if no member has had an error.
  std::string last_error(const std::string& group) const;

  /// Requires: the time of `reset` counts from the start of the workload.
  void note_reset(checkers::ResetToEnd reset) { resets_.push_back(std::move(reset)); }
  const std::vector<checkers::ResetToEnd>& resets() const { return resets_; }

  /// The offsets that each group must still commit. Whoever ends the workload states them.
  std::map<std::string, Offsets> required;
  std::map<std::string, ShareLimits> shares;  // Those in force, for the monitors, by share group.

 private:
  std::map<std::string, std::set<TopicPartition>> committed_;
  std::map<std::string, Offsets> caught_up_to_;  // The offsets after the highest late records.
  Duration catching_up_time_{};
  Time caught_up_at_{};
  std::map<std::string, std::string> last_errors_;
  std::vector<checkers::ResetToEnd> resets_;
};

}  // namespace faultline::harness
