// Retention decides which segments to remove because of their age (retention.ms) or the size of the
// log (retention.bytes).
//
// Two clocks must agree on the age of a segment. Timestamps come from producers, and the wall clock
// can be set to a wrong time. So a segment also stays for some time on the monotonic clock after
// its last append, or after the log was opened.
#pragma once

#include <cstdint>

#include "broker/log/config.h"
#include "broker/log/context.h"
#include "broker/log/segment/log_segments.h"
#include "broker/log/trusted_wall.h"

namespace faultline {

class Retention {
 public:
  /// `config` is the log's configuration, reflects later changes, and outlives this object.
  Retention(const LogContext& context, const LogConfig& config)
      : context_(context), config_(config), wall_(context.clock.now(), context.clock.wall_now()) {}

  /// Returns the current time that retention uses, in milliseconds since 1970.
  std::int64_t wall_ms() {
    const LogCommons* commons = context_.commons;
    TrustedWall& wall = commons != nullptr && commons->wall != nullptr ? *commons->wall : wall_;
    return to_unix_ms(wall.at(context_.clock.now(), context_.clock.wall_now()));
  }
  bool too_old(const Segment& segment);
  /// Returns where the log starts once all removable segments are gone. Segments that reach beyond
  /// `removable_end` stay.
  std::int64_t new_log_start(const LogSegments& segments, std::int64_t log_start,
                             std::int64_t removable_end);

 private:
  // These members never change.
  const LogContext context_;
  const LogConfig& config_;
  // These members change, and exist only in memory.
  TrustedWall wall_;
};

}  // namespace faultline
