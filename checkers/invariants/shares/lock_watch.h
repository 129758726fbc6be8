// The locks of one share-partition, checked at each decision of its leader (KIP-932, KIP-1222).
//
// From the state before a step and the step's input, the watch derives what each record must be
// afterwards. Times are on the leader's own clock, so no pause or clock fault can cause a finding.
#pragma once

#include "checkers/invariants/shares/share_records.h"
#include "checkers/share_history.h"

namespace faultline::checkers {

struct ShareAckRun {
  std::int64_t first = 0;
  std::int64_t last = 0;  // Inclusive, and below INT64_MAX.
  ShareAckType type = ShareAckType::accept;

  bool operator==(const ShareAckRun&) const = default;
};

struct LockStep {
  enum class Kind : std::uint8_t {
    other,  // It changes nothing.
    fetch,
    acknowledgement,
    refusal,  // Of an acknowledgement, because of the state of its records.
    timer,
    session_end,
    log_start,
    dead_letters,
  };

  Kind kind = Kind::other;
  Time now{};
  std::uint64_t member = 0;         // As ShareRecord::owner.
  std::vector<ShareAckRun> acks{};  // Ascending.
  ShareRecords returned{};          // The acquired ranges of a fetch's response.
  std::int64_t record_limit = 0;    // MaxRecords if it is strict, and otherwise 0.
  ShareRecords after{};

  // The log and the group's settings.
  std::int64_t log_start = 0;
  std::int64_t readable_end = INT64_MAX;  // The high watermark, or the last stable offset.
  Duration lock_duration = 30s;
  std::int64_t delivery_limit = 5;
  std::int64_t locks_max = 2000;
  bool may_renew = true;
  bool has_dead_letters = false;
};

class LockWatch {
 public:
  explicit LockWatch(ShareRecords loaded = {}) : records_(std::move(loaded)) {}

  /// Every step since the load must be observed. Returns: at most one finding, without a subject.
  std::vector<Finding> observe(const LockStep& step);

 private:
  void check_holder(const LockStep& step, std::span<const std::int64_t> offsets,
                    std::vector<Finding>& findings) const;
  void check_choice(const LockStep& step, std::vector<Finding>& findings) const;
  void check_record(const LockStep& step, std::int64_t offset,
                    std::vector<Finding>& findings) const;

  ShareRecords records_;
  /// The lowest offset that the last fetch left available. A record that is released later may be
  /// too late for the next fetch, which reads the log before it decides.
  std::int64_t next_in_line_ = records_.start;
};

}  // namespace faultline::checkers
