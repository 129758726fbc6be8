// MovedReplicas lists the replicas that the controller has removed from a broker. The next log of
// such a replica is a new copy, so no rule compares it with the earlier one.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "checkers/subject.h"

namespace faultline::harness {

class MovedReplicas {
 public:
  void note_removed(const checkers::Subject& partition, std::int32_t node) {
    is_back_[{partition, node}] = false;
  }
  /// The entry stays until take_at_start(), because the broker may restart with its old log and
  /// drop it only later.
  void note_assigned(const checkers::Subject& partition, std::int32_t node) {
    if (const auto moved = is_back_.find({partition, node}); moved != is_back_.end())
      moved->second = true;
  }
  bool contains(const checkers::Subject& partition, std::int32_t node) const {
    return is_back_.contains({partition, node});
  }
  /// Returns the partitions that were removed from a node whose logs are about to be read in full.
  /// Forgets those that the node has got back.
  std::vector<checkers::Subject> take_at_start(std::int32_t node) {
    std::vector<checkers::Subject> partitions;
    for (const auto& [replica, is_back] : is_back_) {
      if (replica.second == node) partitions.push_back(replica.first);
    }
    std::erase_if(is_back_,
                  [&](const auto& moved) { return moved.first.second == node && moved.second; });
    return partitions;
  }

 private:
  /// Whether the replica was added again, by partition and node id.
  std::map<std::pair<checkers::Subject, std::int32_t>, bool> is_back_;
};

}  // namespace faultline::harness
