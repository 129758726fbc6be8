// LogEvents remembers what the brokers have traced about their logs, for the rules of other
// monitors and for the checks of the clients' history. It has no rule of its own.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class LogEvents final : public Monitor {
 public:
  explicit LogEvents(WatchedCluster& cluster);

  /// Returns the highest watermark that any leader of the partition has moved to, or 0.
  std::int64_t highest_watermark(std::string_view partition) const;
  /// Returns whether the producer state of the partition may lack what its batches show, and counts
  /// that as an exemption.
  bool has_expired_producers(const Partition& partition) const;

 private:
  // The keys are the names of partitions.
  std::map<std::string, std::int64_t, std::less<>> highest_watermarks_;
  std::set<std::string> with_expired_producers_;
};

}  // namespace faultline::harness
