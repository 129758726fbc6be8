// ReplicaScan tells an observer which replicas of one process have changed since it last asked.
//
// Of the replicas that ChangedReplicas names, it passes on those whose position differs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "broker/node/broker.h"
#include "harness/systems/broker/monitors/changed_replicas.h"

namespace faultline::harness {

/// A snapshot of one replica's log and role.
struct ReplicaPosition {
  std::int64_t end = 0;
  std::int64_t durable = 0;
  std::int64_t watermark = 0;
  /// The epoch in which the replica leads or follows, or -1 if it does neither.
  std::int32_t epoch = -1;
  bool leads = false;
  std::int64_t aborts = 0;  // The number of aborted transactions that the replica knows about.
  std::int64_t start = 0;
  bool follows = false;
  std::size_t epochs = 0;  // The number of epochs in the log.

  bool operator==(const ReplicaPosition&) const = default;
};

class ReplicaScan {
 public:
  struct Changed {
    const Partition* replica = nullptr;
    ReplicaPosition position;
  };
  struct Changes {
    bool has_quorum_changed = false;
    std::vector<Changed> replicas;  // In the order of their ids.

    bool any() const { return has_quorum_changed || !replicas.empty(); }
  };

  /// The result is valid until the next call, and its pointers until the broker runs again.
  const Changes& scan(Broker& broker);
  /// Makes the next scan report this replica, even if it has not changed.
  void revisit(const TopicIdPartition& id);
  /// Makes the next scan report everything.
  void forget();

 private:
  struct QuorumPosition {
    raft::Term term;
    raft::Position last;
    raft::Index base;
    raft::Index durable;
    raft::Index commit;
    std::size_t voters = 0;
    bool is_voter = false;
    bool leads = false;

    bool operator==(const QuorumPosition&) const = default;
  };

  ChangedReplicas changed_;
  std::map<TopicIdPartition, std::optional<ReplicaPosition>> known_;
  std::optional<QuorumPosition> quorum_;
  Changes changes_;
};

}  // namespace faultline::harness
