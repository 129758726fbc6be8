// FollowerRole decides when a replica may fetch from its leader during one leader epoch.
//
// The replica fetches only when its whole log is durable and no truncation is in progress, because
// the fetch offset tells the leader which records this replica has. The rules in
// broker/replica/replication/follower.h decide what to do with a response. Partition carries out
// the decision and reports it to this class.
//
//   fetching -- records are appended ----> storing -- they are durable --------> fetching
//   fetching -- the log has to be cut ---> cutting -- the cut is durable ------> fetching
//   storing, cutting -- the log is fenced --------------------------------------> failed
#pragma once

#include <cstdint>
#include <utility>

#include "base/time.h"
#include "broker/log/partition_log.h"
#include "broker/replica/replication/follower.h"
#include "broker/replica/replication/partition_state.h"

namespace faultline {

class FollowerRole {
 public:
  FollowerRole(const replication::Follower& rules, replication::BrokerId leader)
      : rules_(rules), leader_(leader) {}

  const replication::Follower& rules() const { return rules_; }
  replication::Follower& rules() { return rules_; }
  replication::BrokerId leader() const { return leader_; }

  bool fetching() const { return stage_ == Stage::fetching; }
  /// Returns whether the next fetch is waiting for a disk operation.
  bool waits_for_disk() const { return stage_ == Stage::storing || stage_ == Stage::cutting; }
  /// Returns when the follower may fetch, or no_deadline if it must wait for another event first.
  Time fetch_due() const {
    return fetching() && !rules_.awaits_metadata() ? not_before_ : no_deadline;
  }
  /// Returns whether the leader's last response showed committed records above `log_end`.
  bool lacks_committed(std::int64_t log_end) const { return leader_watermark_ > log_end; }

  /// Delays the next fetch. Each consecutive failure doubles the pause, up to `longest`.
  void pause(Time now, Duration longest);
  void pause_until(Time time) { not_before_ = time; }

  /// Records the leader's high watermark and log start. Call this before storing the response.
  void on_response(std::int64_t leader_watermark, std::int64_t leader_start);
  /// The log has to become durable up to `end` before the next fetch.
  void begin_storing(std::int64_t end);
  /// Returns whether the log has rolled back fetched records because the disk was full.
  bool was_taken_back(const PartitionLog& log) const {
    return stage_ == Stage::storing && log.log_end() < stored_end_;
  }
  /// Call this when the log reports progress. Returns whether storing has just completed.
  bool check_stored(const PartitionLog& log, Time now, Duration longest_pause);
  std::int64_t leader_watermark() const { return leader_watermark_; }
  std::int64_t leader_start() const { return leader_start_; }

  void begin_cut() { stage_ = Stage::cutting; }
  void end_cut(const PartitionLog& log) { stage_ = log.fenced() ? Stage::failed : Stage::fetching; }

 private:
  enum class Stage : std::uint8_t { fetching, storing, cutting, failed };

  replication::Follower rules_;
  replication::BrokerId leader_;
  Stage stage_ = Stage::fetching;
  std::int64_t stored_end_ = 0;  // This offset is valid only in the `storing` stage.
  // The leader's state as of its last response.
  std::int64_t leader_watermark_ = 0;
  std::int64_t leader_start_ = 0;
  Time not_before_{};
  /// The value is zero if there was no pause since records were last stored.
  Duration last_pause_{};
};

}  // namespace faultline
