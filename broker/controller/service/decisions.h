// The steps of every request to the controller: refuse if this node is not active, decide, commit,
// respond. Only the API handlers include this header.
#pragma once

#include <utility>

#include "base/check.h"
#include "broker/controller/service/controller_service.h"
#include "broker/controller/service/trace_points.h"

namespace faultline::control {

using controller::Controller;

/// The timeout for requests that do not specify one.
inline constexpr std::int32_t default_timeout_ms = 5000;

template <class Decide>
void ControllerService::in_turn(Decide&& decide) {
  ENSURE(!is_deciding_);
  is_deciding_ = true;
  decide();
  is_deciding_ = false;
  turn_ended_.notify_all();
}

template <class Decide, class Refuse, class Needs>
auto ControllerService::decided(Time deadline, Decide&& decide, Refuse&& refuse,
                                const Needs& needs) {
  const auto refuse_as_inactive = [&] {
    return refuse(ApiError(ErrorCode::not_controller, "this node is not the active controller"));
  };
  if (!wait_for_turn() || !active()) return refuse_as_inactive();
  decltype(decide(controller_)) response;
  in_turn([&] { response = decide(controller_); });
  if (!active()) {
    resign();
    return refuse_as_inactive();
  }
  emit_event(env_.trace, RequestDecided{controller_.image().applied()});
  const Knowledge needed = needs(response);
  const Outcome<> committed = commit(deadline, needed);
  if (!committed) return refuse(committed.error());
  emit_event(env_.trace, DecisionAnswered{needed == Knowledge::current});
  if constexpr (requires { response.metadata_applied; })
    response.metadata_applied = log_.image().applied();
  return response;
}

/// Copies the error of `outcome`, if any, into a response or a part of a response.
template <class Target, class T>
void set_outcome(Target& target, const Outcome<T>& outcome) {
  if (outcome.has_value()) return;
  target.error_code = outcome.error().code;
  if constexpr (requires { target.error_message; }) {
    if (!outcome.error().message.empty()) target.error_message = outcome.error().message;
  }
}

}  // namespace faultline::control
