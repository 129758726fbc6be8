#include "broker/server/handlers/forward.h"

#include "broker/catalog/bugs.h"

namespace faultline {
namespace {

// How long a request that is under way may still take when the broker stops. In a healthy cluster it takes milliseconds.
constexpr Duration timeout_at_stop = 2s;

}  // namespace

Result<> wait_for_metadata(HandlerContext context, const std::function<bool()>& holds, Time deadline) {
  while (!holds()) {
    const std::int64_t next = context.broker.replicas().applied() + 1;
    TRY(context.broker.wait_metadata(next, deadline));
  }
  return {};
}

// The controller has made the change, so it is no failure if this broker is late, as with thousands of new logs on a slow disk. A
// client that got no response in time would ask again, and be told that its own topic exists already.
void wait_for_own_part(HandlerContext context, std::int64_t applied, Time deadline) {
  constexpr Duration longest = 15s;  // half of request.timeout.ms, after which clients close the connection
  const Time now = context.env.clock.now();
  static_cast<void>(context.broker.wait_metadata(applied, after(now, std::min((deadline - now) / 2, longest))));
}

void wait_for_likely_failover(HandlerContext context) {
  constexpr Duration step = 5ms;
  constexpr int steps_max = 60;
  if (!context.broker.config().own.fast_failover) return;
  for (int steps = 0; steps < steps_max && context.broker.peers().failover_is_likely(); ++steps) {
    if (!sleep_until(after(context.env.clock.now(), step))) return;
  }
}

bool needs_envelope(const HandlerContext& context) {
  if (bug(bugs::forwarded_as_broker)) return false;
  return !context.caller.is_node && (context.broker.authorizer() != nullptr || context.broker.image().acls().size() > 0);
}

void while_wanted(HandlerContext context, const std::function<void()>& work) {
  Event finished_or_unwanted;
  bool finished = false;
  TaskGroup group(context.env.tasks);
  group.spawn("forward", [&] {
    work();
    finished = true;
    finished_or_unwanted.set();
  });
  const LongPolls::Registration poll(context.caller.polls, finished_or_unwanted);
  while (!finished && !context.caller.polls.ended() && finished_or_unwanted.wait()) finished_or_unwanted.reset();
  if (!finished) {
    finished_or_unwanted.reset();
    static_cast<void>(finished_or_unwanted.wait(after(context.env.clock.now(), timeout_at_stop)));
  }
  group.cancel();
  group.join();
}

}  // namespace faultline
