// ThrottledReplicas: the replicas of a topic that are subject to a replication throttle (KIP-73).
// The text form is "PARTITION:BROKER,...", or "*" for all replicas.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

namespace faultline {

class ThrottledReplicas {
 public:
  /// Returns nothing if `text` is not a valid list.
  static std::optional<ThrottledReplicas> parse(std::string_view text);

  bool contains(std::int32_t partition, std::int32_t broker) const {
    return all_ || named_.contains({partition, broker});
  }

 private:
  bool all_ = false;
  std::set<std::pair<std::int64_t, std::int64_t>> named_;
};

}  // namespace faultline
