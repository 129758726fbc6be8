// ChangedReplicas tells one observer which replicas of one broker may have changed since it last
// asked. Monitors and explanations both use it. It reads the broker's ChangeJournal, so an idle
// replica costs nothing.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "broker/replica/replicas.h"

namespace faultline::harness {

class ChangedReplicas {
 public:
  struct Taken {
    /// Whether `replicas` are all that the broker has. Only then can one of the earlier be gone.
    bool is_complete = false;
    std::vector<const Partition*> replicas;  // In the order of their ids.
  };

  /// The result is complete at first, for a new process, and after a replica has left. It is valid
  /// until the next call, and its pointers until the broker runs again. Does not suspend.
  const Taken& take(const Replicas& replicas);
  /// Makes the next result include this replica, if it exists.
  void revisit(const TopicIdPartition& id) { due_.push_back(id); }
  /// Makes the next result complete.
  void forget() { journal_.reset(); }

 private:
  std::shared_ptr<const ChangeJournal> journal_;  // While it exists, no other has its address.
  std::uint64_t position_ = 0;
  std::uint64_t withdrawals_ = 0;
  std::vector<TopicIdPartition> due_;
  std::vector<const Partition*> at_work_;  // Sorted by id. They are valid until a withdrawal.
  Taken taken_;
};

}  // namespace faultline::harness
