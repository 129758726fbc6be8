#include "broker/replica/catch_up_throttle.h"

#include <algorithm>
#include <utility>

namespace faultline {

void CatchUpThrottle::set_rate(std::int64_t bytes_per_second) {
  if (std::exchange(bytes_per_second_, bytes_per_second) != bytes_per_second) free_at_ = {};
}

void CatchUpThrottle::set_list(const Uuid& topic, std::string_view replicas) {
  lists_.erase(topic);
  if (!replicas.empty())
    lists_[topic] = ThrottledReplicas::parse(replicas).value_or(ThrottledReplicas());
}

bool CatchUpThrottle::covers(const TopicIdPartition& partition) const {
  if (bytes_per_second_ == no_limit) return false;
  const auto list = lists_.find(partition.topic_id);
  return covers_all_ || (list != lists_.end() && list->second.contains(partition.partition, self_));
}

Time CatchUpThrottle::due(const TopicIdPartition& partition, Time now) const {
  return covers(partition) ? std::max(now, free_at_) : now;
}

void CatchUpThrottle::took(const TopicIdPartition& partition, std::int64_t bytes, Time now) {
  if (bytes <= 0 || !covers(partition)) return;
  // Unused budget expires after one second. A response is smaller than 2 GiB, so the product does
  // not overflow.
  const Time from = std::max(free_at_, now - std::chrono::seconds(1));
  free_at_ = after(from, std::chrono::nanoseconds(bytes * 1'000'000'000 /
                                                  std::max<std::int64_t>(bytes_per_second_, 1)));
}

}  // namespace faultline
