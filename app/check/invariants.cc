#include "app/check/invariants.h"

#include <algorithm>

#include "base/check.h"

namespace faultline::harness {
namespace {

constexpr Duration silence_min = 2s;
constexpr Duration redelivery_margin = 10s;

}  // namespace

QuietLimits quiet_limits_for(std::span<const Expectation> expectations) {
  QuietLimits limits{.silence = silence_min};
  for (const Expectation& one : expectations) {
    const ClientTimeouts timeouts =
        one.baseline != nullptr ? one.baseline->client.timeouts : ClientTimeouts();
    limits.settle = std::max(limits.settle, one.limits.settle);
    limits.recovery =
        std::max({limits.recovery, one.limits.retry, timeouts.session + redelivery_margin,
                  timeouts.redelivery + redelivery_margin});
    limits.busy = std::max(limits.busy, one.limits.stall);
    limits.settles = limits.settles || one.program.settle_always || one.system == nullptr;
  }

  // The first baseline has waited long enough to show which work ends, and how late.
  const SystemTrace* first = expectations.front().system.get();
  if (first == nullptr || !first->input_ended) return limits;
  limits.settles = limits.settles || first->has_violation();
  const Duration waited = first->skipped.between(*first->input_ended, first->ended);
  for (const auto& [transfer, at] : first->transfers) {
    const Duration delay = first->skipped.between(*first->input_ended, at);
    if (delay > waited / 2) {
      limits.background.insert(transfer);
    } else {
      limits.silence = std::max(limits.silence, 2 * delay + silence_min);
    }
  }
  return limits;
}

Time last_work(const SystemTrace& trace, const QuietLimits& limits) {
  Time last{};
  for (const auto& [transfer, at] : trace.transfers) {
    if (!limits.background.contains(transfer)) last = std::max(last, at);
  }
  return last;
}

// A system that retries or crashes all the time lets no time be skipped, and two hours of that
// would take too long to simulate. An idle one gets them anyway while a check is false.
bool CheckSchedule::is_out_of_time(Time now, Time last_start, bool holds) const {
  const bool is_busy = now - std::max(last_work(trace_, limits_), last_start) < limits_.busy / 2;
  const Duration without_skip = now - std::max(since_, trace_.skipped.last());
  return has_settled(now) || (without_skip >= 2 * limits_.busy && (is_busy || holds));
}

bool CheckSchedule::is_quiet(Time now, Time recovered, Duration recovery) const {
  const auto has_passed = [&](Time from, Duration time) {
    return now >= trace_.skipped.deadline(from, time);
  };
  if (!has_passed(recovered, recovery)) return false;
  return has_passed(std::max(since_, last_work(trace_, limits_)), limits_.silence) ||
         has_passed(recovered, limits_.busy + limits_.silence);
}

bool CheckSchedule::is_due(Time now, Time last_start) const {
  ENSURE(phase_ != CheckPhase::done);
  const bool holds = phase_ == CheckPhase::confirming || phase_ == CheckPhase::settling;
  if (is_out_of_time(now, last_start, holds)) return true;

  // Each run of a check costs a process, so the pauses grow quickly.
  const Duration pause = 4s * (std::int64_t{1} << (2 * std::min(false_results_, 5)));
  switch (phase_) {
    case CheckPhase::awaiting_quiet:
      return is_quiet(now, since_, had_faults_ ? limits_.recovery : Duration{});
    case CheckPhase::awaiting_true: return now >= trace_.skipped.deadline(last_run_, pause);
    case CheckPhase::confirming: return is_quiet(now, last_run_, limits_.recovery);
    case CheckPhase::settling:
    case CheckPhase::done: break;
  }
  return false;
}

bool CheckSchedule::take_results(Time now, Time last_start) {
  const bool holds = std::ranges::all_of(
      trace_.checks, [](const auto& one) { return one.second.holds() || one.second.is_final; });
  CheckOutcome outcome = CheckOutcome::holds;
  if (!holds) {
    outcome = trace_.has_violation() ? CheckOutcome::violated : CheckOutcome::broken;
    ++false_results_;
  }

  last_run_ = now;
  phase_ = next_phase(
      phase_, {outcome, limits_.settles, is_out_of_time(now, last_start, holds), false_results_});
  return phase_ == CheckPhase::done;
}

CheckOutcome outcome_of(const CheckResult& result) {
  if (!result.failure.empty()) return CheckOutcome::broken;
  return result.violations.empty() ? CheckOutcome::holds : CheckOutcome::violated;
}

SystemVerdict check_system(const SystemTrace& trace, bool is_disturbed) {
  if (!trace.prepare_failure.empty()) return {.doubts = {trace.prepare_failure}};
  if (!trace.has_checks) return {};

  SystemVerdict verdict{.is_stall = !trace.unserved.empty() && !is_disturbed};
  for (const auto& [name, result] : trace.checks) {
    const std::string check = "the check '" + name + "' ";
    if (!result.failure.empty())
      verdict.doubts.push_back(check + "could not run: it " + result.failure);
    if (result.runs == 0) verdict.doubts.push_back(check + "was skipped");
    if (result.violations.empty()) continue;
    if (is_disturbed) {
      verdict.doubts.push_back(check + "failed after a change of the input or of the instances");
    } else {
      verdict.broken.push_back(name);
    }
  }
  if (!trace.has_confirmed_request())
    verdict.doubts.emplace_back("no request of a client succeeded");
  return verdict;
}

void excuse_unfinished_work(SystemVerdict& verdict, const SystemTrace& trace,
                            const std::string& reason) {
  for (const std::string& name : std::exchange(verdict.broken, {})) {
    if (trace.checks.at(name).is_final) {
      verdict.broken.push_back(name);
    } else {
      verdict.doubts.push_back("the check '" + name + "' failed, but " + reason);
    }
  }
  if (std::exchange(verdict.is_stall, false))
    verdict.doubts.push_back("a client was not served, but " + reason);
}

}  // namespace faultline::harness
