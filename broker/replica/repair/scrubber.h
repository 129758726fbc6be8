// Scrubber: reads all logs of this broker again and again, so that damage is found while other
// replicas still have the records.
//
// Old records may go unread for weeks while the other replicas' disks decay too. The scrubber reads
// in small pieces and pauses between them, spreading each pass over a configured interval. A broker
// with little data therefore does little work. The partition repairs any damage found.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "broker/replica/partition.h"
#include "runtime/env.h"

namespace faultline {

class Scrubber {
 public:
  using Partitions = std::vector<std::shared_ptr<Partition>>;

  /// `interval` is the duration of one pass. `partitions()` returns the broker's current
  /// partitions.
  Scrubber(Env& env, Duration interval, std::function<Partitions()> partitions);

  /// Reads until cancelled.
  void run();

 private:
  /// A range of offsets. The pointer is weak, so that a pass does not keep a removed partition
  /// alive.
  struct Range {
    std::weak_ptr<Partition> partition;
    std::int64_t begin = 0;
    std::int64_t end = INT64_MAX;
  };

  bool scrub(const Range& range, Duration pause);

  // These members never change.
  Env& env_;
  const Duration interval_;
  const std::function<Partitions()> partitions_;
};

}  // namespace faultline
