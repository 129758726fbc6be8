// WaitLog logs why a node waits, but not during a usual start, and then rarely.
#pragma once

#include <optional>
#include <string>

#include "runtime/env.h"

namespace faultline::founding {

class WaitLog {
 public:
  WaitLog(Env& env, const TracePoint& point) : env_(env), point_(point) {}

  /// Returns whether it has logged.
  bool note(const std::string& why) {
    if (!due_) due_ = after(env_.clock.now(), 3s);
    if (env_.clock.now() < *due_) return false;
    env_.trace.emit(point_, {{"why", why}});
    due_ = after(env_.clock.now(), 15s);
    return true;
  }

 private:
  Env& env_;
  const TracePoint& point_;
  std::optional<Time> due_;
};

}  // namespace faultline::founding
