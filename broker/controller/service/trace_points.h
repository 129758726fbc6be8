// The controller's trace points that are read by programs.
#pragma once

#include "runtime/trace_event.h"

namespace faultline::control {

/// This node has become the active controller.
inline constexpr TracePoint active_point{"control.active", TraceLevel::info};

struct HeartbeatAccepted {
  std::int32_t broker = 0;
  std::int64_t broker_epoch = 0;  // The epoch in the request.

  static constexpr TracePoint point{"control.heartbeat", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("broker", &HeartbeatAccepted::broker),
                                     EventField("epoch", &HeartbeatAccepted::broker_epoch)};
};

/// The calling fiber has decided on a request.
struct RequestDecided {
  std::int64_t decided = 0;  // The number of metadata records that its answer rests on.

  static constexpr TracePoint point{"control.decided", TraceLevel::debug};
  static constexpr std::tuple<EventField<RequestDecided, std::int64_t>> fields{
      EventField("decided", &RequestDecided::decided)};
};

/// That fiber answers with its decision.
struct DecisionAnswered {
  bool is_current = false;  // Whether the answer claims that no other controller has decided more.

  static constexpr TracePoint point{"control.answered", TraceLevel::debug};
  static constexpr std::tuple<EventField<DecisionAnswered, bool>> fields{
      EventField("current", &DecisionAnswered::is_current)};
};

struct SessionExpired {
  std::int32_t broker = 0;

  static constexpr TracePoint point{"control.session_expired", TraceLevel::debug};
  static constexpr std::tuple<EventField<SessionExpired, std::int32_t>> fields{
      EventField("broker", &SessionExpired::broker)};
};

}  // namespace faultline::control
