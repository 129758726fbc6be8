// LoginBudget: limits the share of one processor that TLS handshakes and logins use. Any peer
// can request them, and each costs as much as a thousand small requests. So each step is charged
// its estimated cost in advance, and waits if the share is used up.
//
// Hosts take turns. Even if one host floods the broker, another host waits for only one of the
// flooding host's steps at a time.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/result.h"
#include "runtime/clock.h"
#include "runtime/sync.h"

namespace faultline {

class LoginBudget {
 public:
  /// `percent` is the value of max.login.cpu.percent.
  LoginBudget(const Clock& clock, std::int32_t percent) : clock_(clock), percent_(percent) {}

  /// Suspends until a step of this cost may be made for a peer on `host`. Errors: timed_out,
  /// cancelled.
  Result<> spend(const std::string& host, Duration cost, Time deadline);

 private:
  struct Host {
    Mutex turn;
    std::int32_t waiting = 0;
  };

  // These members never change.
  const Clock& clock_;
  const std::int32_t percent_;
  // These members change, and exist only in memory.
  Time paid_until_ = Time::min();  // The time when the budget will have covered all steps so far.
  std::map<std::string, Host> hosts_;  // The hosts that have a waiting step.
};

}  // namespace faultline
