// A program's retries keep their pace during a rest. Metadata requests and connections to Kafka
// keep theirs only for their first attempts (trace/retries.cc).
#include "app/check/coalescing.h"

#include <algorithm>

#include "app/check/time_skip.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

constexpr std::int64_t silence_per_rest = 8;
constexpr std::int64_t timeout_per_rest = 3;

}  // namespace

Duration timer_rest(TraceView<const RunTrace, const ProcessTrace, const WireTrace> trace,
                    const Expectation& expectation, Time moved, Time now) {
  const WaitLimits& limits = expectation.limits;
  for (const ProgramStart& start : trace.processes().starts) {
    if (start.ended) continue;
    // A process that shuts down has a deadline.
    if (start.terminated || now < start.began + limits.silent_start) return {};
  }

  if (!trace.wire().retries.allows_rest(now)) return {};

  const Duration silence = now - moved - limits.silent_work;
  const Duration rest = std::min(
      {silence / silence_per_rest, step_within_timeouts(trace) / timeout_per_rest, rest_max});
  return rest >= rest_min ? rest : Duration{};
}

}  // namespace faultline::harness
