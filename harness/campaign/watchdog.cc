#include "harness/campaign/watchdog.h"

#include <sys/time.h>

#include <algorithm>
#include <utility>

namespace faultline::harness {

void arm_watchdog(Duration limit) {
  limit = std::max<Duration>(limit, 1ms);  // A limit of 0 would switch the timer off.
  const itimerval timer{.it_interval = {},
                        .it_value = {.tv_sec = limit / 1s, .tv_usec = limit % 1s / 1us}};
  ::setitimer(ITIMER_VIRTUAL, &timer, nullptr);
}

RunOptions with_watchdog(RunOptions options, Duration limit) {
  options.on_tick = [earlier = std::move(options.on_tick), limit](const Run& run,
                                                                  const Deployment& deployment) {
    arm_watchdog(limit);
    if (earlier) earlier(run, deployment);
  };
  options.on_control_tick = [limit] { arm_watchdog(limit); };
  // The limit on steps ends a search long before this, which is for a loop in any other checker.
  options.on_checker = [limit](bool is_checking) {
    arm_watchdog(is_checking ? std::max(limit, watchdog_long_limit) : limit);
  };
  return options;
}

}  // namespace faultline::harness
