#include "app/explain/status.h"

#include <fmt/format.h>

namespace faultline::harness {
namespace {

std::string rough_time(Duration time) {
  if (time < 2min) return fmt::format("{} s", time / 1s);
  return time % 1h == Duration{} ? fmt::format("{} h", time / 1h)
                                 : fmt::format("{} min", time / 1min);
}

std::string_view awaited_text(Pending::Reason reason) {
  using enum Pending::Reason;
  switch (reason) {
    case input_unprocessed: return "the program to process its input";
    case commit_missing: return "its last commit, or its exit";
    case confirmation_missing: return "it to confirm a record";
    case crashing: return "it to stop crashing";
    case requests_failing: return "a request to succeed";
    case output_missing: return "missing output";
    case output_unknown: return "late output";
    case surplus_possible: return "late duplicates";
    case output_unread: return "the end of its output";
  }
  return "";
}

}  // namespace

std::string status_of(const Run& run, const AppTrace& trace, const Expectation& expectation,
                      const std::optional<Pending>& left) {
  const Time now = run.world.now();
  if (const SystemTrace& system = *trace.system; system.input_ended)
    return fmt::format("waiting for the checks {}: {} (simulated)",
                       system.has_violation() ? "to hold" : "to stay true",
                       rough_time(system.skipped.between(*system.input_ended, now)));
  if (left) {
    const Duration waited = trace.skipped.between(trace.last_progress, now);
    const bool is_settling = !left->is_stall() && left->until - now > expectation.limits.retry;
    return fmt::format("waiting for {}: {}{} (simulated)", awaited_text(left->reason),
                       rough_time(waited),
                       is_settling ? " of " + rough_time(expectation.limits.settle) : "");
  }

  const std::string elapsed = rough_time(now - run.began()) + " simulated";
  if (!run.faults_in_force().empty()) return "waiting for a long fault to end: " + elapsed;
  if (trace.moments.empty()) return "waiting for the program's first request: " + elapsed;
  if (trace.system->has_checks)
    return fmt::format("{} requests sent, {}", trace.system->requests.size(), elapsed);
  return fmt::format("feeding it: {} records in, {} out, {}", trace.input.size(),
                     trace.output.size(), elapsed);
}

}  // namespace faultline::harness
