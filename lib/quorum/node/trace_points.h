// Trace points of the quorum that programs read.
#pragma once

#include <cstdint>
#include <tuple>

#include "runtime/trace_event.h"

namespace faultline::quorum {

/// A node now follows a different leader, has no leader, or is the leader.
struct LeaderChanged {
  std::int64_t term = 0;
  std::int32_t leader = 0;  // The value is -1 if there is no leader.
  bool leads = false;

  static constexpr TracePoint point{"quorum.leader_changed", TraceLevel::info};
  static constexpr std::tuple fields{EventField("term", &LeaderChanged::term),
                                     EventField("leader", &LeaderChanged::leader),
                                     EventField("leads", &LeaderChanged::leads)};
};

}  // namespace faultline::quorum
