// No transaction stays open past its timeout (KIP-98, KIP-890). Clients notice a violation late,
// when consumers stall.
//
//   hanging-transaction   a partition has a transaction open that its coordinator will never end
//   transaction-overdue   a coordinator has had the time to end a transaction, and has not
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "base/time.h"
#include "base/topic_partition.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// A coordinator's view of an ongoing or prepared transaction.
struct CoordinatedTransaction {
  std::string transactional_id;
  std::int64_t producer_id = -1;
  std::int64_t started_ms = -1;
  Duration timeout{};
  bool prepared = false;
  std::vector<TopicPartition> partitions;
  /// The timeout starts again when this value changes. Set it only if wall clocks can be wrong,
  /// because a new coordinator then cannot know how old the transaction is.
  std::int32_t coordinator_epoch = -1;
};

/// A partition leader's view of a transaction that has no marker yet.
struct OpenTransaction {
  TopicPartition partition;
  std::int64_t producer_id = -1;
  std::int64_t first_offset = 0;
};

/// Requires: `coordinated` covers all coordinators, and is from the same moment as `open`.
std::vector<Finding> check_open_transactions(std::span<const OpenTransaction> open,
                                             std::span<const CoordinatedTransaction> coordinated);

class TransactionWatch {
 public:
  /// The time limit for writing markers. It is long enough to detect and replace broken
  /// connections.
  static constexpr Duration marker_time_max = 10s;
  static constexpr Duration timeout_slack = 500ms;

  /// Call this while the whole cluster is up and no fault is active.
  std::vector<Finding> observe_stability(Time now,
                                         std::span<const CoordinatedTransaction> coordinated);
  /// Call this while a node is down or a fault is active. It restarts the timers.
  void observe_instability() { first_seen_.clear(); }

 private:
  /// The key consists of the producer, the transaction's start, its phase and the coordinator
  /// epoch.
  std::map<std::tuple<std::int64_t, std::int64_t, bool, std::int32_t>, Time> first_seen_;
};

}  // namespace faultline::checkers
