// LongWork: aborts a request that consists of many costly parts once its client has disconnected.
//
// A client that has only shut down its sending side also looks disconnected, and a producer with
// acks=0 may close its connection at once. So a request is never aborted in its first seconds.
#pragma once

#include "broker/protocol/outcome.h"
#include "broker/server/handlers/caller.h"
#include "runtime/clock.h"

namespace faultline {

class LongWork {
 public:
  /// Both arguments outlive this object.
  LongWork(const Clock& clock, const Caller& caller)
      : clock_(clock), caller_(caller), next_look_(after(clock.now(), granted)) {}

  /// A handler calls this before each part. Does not suspend. Errors: REQUEST_TIMED_OUT, for this
  /// part and all later ones.
  Outcome<> check_wanted() {
    if (clock_.now() < next_look_) return {};
    if (caller_.stream.peer_has_ended()) return ApiError(ErrorCode::request_timed_out);
    next_look_ = after(clock_.now(), look_interval);
    return {};
  }

 private:
  static constexpr Duration granted = 2s;
  static constexpr Duration look_interval = 100ms;

  const Clock& clock_;
  const Caller& caller_;
  Time next_look_;
};

}  // namespace faultline
