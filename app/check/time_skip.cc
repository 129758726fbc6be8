// Skipping begins when the program has been idle for its session or transaction timeout and ten
// seconds; with uncommitted input, the rebalance timeout counts too. The proxy holds an empty long
// poll back until a step is over. Reconsider these rules when a correct program gets a timeout
// during a skip, or recovers on a timer of a server.
#include "app/check/time_skip.h"
#include "app/trace/trace_view.h"

#include <algorithm>

namespace faultline::harness {
namespace {

// A client that only consumes states no request timeout. This is the shortest default of the common
// clients.
constexpr Duration usual_request_timeout = 10s;
constexpr Duration stated_timeout_max = 15min;
constexpr Duration idle_margin = 10s;

}  // namespace

Duration skip_step(const AppTrace& trace, const Expectation& expectation, Time now) {
  const ClientTimeouts& timeouts = trace.client.timeouts;
  Time idle_since = std::max(trace.last_progress, trace.healed.value_or(trace.began));
  for (const ProgramStart& start : trace.starts)
    idle_since = std::max(idle_since, start.ended.value_or(start.began));
  if (!expectation.has_input) idle_since = std::max(idle_since, trace.last_activity());

  // A program that holds uncommitted input may be working on it, in many short sleeps that a skip
  // would stretch. Its group gives it the rebalance timeout for that.
  const Duration for_work = trace.progress.is_acknowledged() ? Duration{} : timeouts.rebalance;
  const Duration longest =
      std::max({timeouts.session_or_default(), timeouts.transaction, for_work});
  if (now - idle_since < std::min(longest, stated_timeout_max) + idle_margin) return {};

  return std::max(step_within_timeouts(trace), skip_step_min);
}

Duration step_within_timeouts(TraceView<const RunTrace, const WireTrace> trace) {
  const ClientTimeouts& timeouts = trace.wire().client.timeouts;
  const Duration shortest = timeouts.has_request_timeout
                                ? timeouts.shortest
                                : std::min(timeouts.shortest, usual_request_timeout);
  return std::min(shortest * 2 / 3, trace.run().skipped.step_max);
}

}  // namespace faultline::harness
