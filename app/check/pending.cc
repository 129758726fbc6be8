#include "app/check/pending.h"

#include <algorithm>

#include "app/check/progress.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

using Knowledge = Expectation::Knowledge;
using Reason = Pending::Reason;

// The network traffic does not reveal these timeouts, so the harness assumes the longest defaults
// of the common clients.
constexpr Duration request_timeout = 60s;  // This is librdkafka's socket.timeout.ms.
// This is librdkafka's message.timeout.ms, and the metadata.max.age.ms of most clients.
constexpr Duration delivery_timeout = 5min;
constexpr Duration margin = 10s;
// Kafka Streams once asked for a rebalance timeout of 24 days.
constexpr Duration client_timeout_max = 15min;
constexpr Duration surplus_time = 2s;

// In real time nothing can be skipped. Kafka Streams writes its results every 30 s.
constexpr Duration real_settle_time = 5s;
constexpr Duration first_real_settle_time = 35s;

constexpr std::int64_t crashes_max = 4;
// A baseline is abandoned after this many consecutive failed requests, which take over a minute.
constexpr std::size_t failed_requests_max = 8;
// A producer that never ends is watched for this long after the faults. The first baseline also
// waits for this many confirmations, because the producer may only be slow and still exit.
constexpr Duration endless_producer_time = 20s;
constexpr std::size_t endless_confirmations = 100;
// A process that exits within this time after its last progress was not idle.
constexpr Duration busy_exit_time = 2s;

Time waits_since(TraceView<const RunTrace, const ProgressTrace, const InputTrace> trace) {
  return std::max({trace.progress().last_progress, trace.run().healed.value_or(trace.run().began),
                   trace.inputs().input_ended.value_or(trace.run().began)});
}

Time settle_deadline(TraceView<const RunTrace, const ProgressTrace, const InputTrace> trace,
                     const WaitLimits& limits) {
  return trace.run().skipped.deadline(waits_since(trace), limits.settle);
}

// A program that is never idle enough for a skip repeats its work or its requests. Two hours of
// that would take too long to simulate.
Time busy_deadline(const AppTrace& trace, const WaitLimits& limits) {
  // A new process is not idle at once. Only the first restarts count, so that a crash loop ends.
  const Time waits = waits_since(trace);
  Time since = std::max({waits, trace.skipped.last(), trace.skipped.last_held_up});
  std::int64_t restarts = 0;
  for (const ProgramStart& start : trace.starts) {
    if (start.began > waits && ++restarts < crashes_max) since = std::max(since, start.began);
  }
  return since + limits.stall;
}

Time stall_deadline(const AppTrace& trace, const WaitLimits& limits) {
  return std::min(
      busy_deadline(trace, limits),
      trace.skipped.deadline(waits_since(trace), std::max(limits.settle, limits.stall)));
}

bool is_crashing(const AppTrace& trace, const Expectation& expectation, Time now) {
  const Time since = std::max(trace.output.empty() ? trace.began : trace.last_progress,
                              now - expectation.limits.stall);
  const auto is_recent_crash = [&](const ProgramStart& start) {
    return start.has_crashed() && start.began >= since;
  };
  return std::ranges::count_if(trace.starts, is_recent_crash) >=
         crashes_max * expectation.program.count;
}

/// Returns whether a write has an unknown outcome, so that the program may still retry it.
bool may_write_again(TraceView<const ProcessTrace, const WireTrace> trace) {
  if (trace.wire().client.may_send_again) return true;

  // If a consumer commits its input, the commits already show that its calls have finished.
  const auto has_failed = [](const ServerCall& call) {
    return !call.inputs.empty() && (!call.responded || !call.error.empty());
  };
  const auto has_ended = [](const ProgramStart& start) { return start.ended.has_value(); };
  return trace.wire().commits.empty() && !trace.wire().calls.empty() &&
         (std::ranges::any_of(trace.processes().starts, has_ended) ||
          std::ranges::any_of(trace.wire().calls, has_failed));
}

Time surplus_deadline(const AppTrace& trace, const Expectation& expectation) {
  const WaitLimits& limits = expectation.limits;
  if (expectation.program.settle_always || trace.client.awaits_redelivery)
    return settle_deadline(trace, limits);

  const Duration wait = may_write_again(trace) ? limits.retry : limits.surplus;
  return std::min(trace.skipped.deadline(trace.last_activity(), wait),
                  trace.skipped.deadline(waits_since(trace), wait + limits.stall));
}

std::optional<Pending> pending_producer(const AppTrace& trace, const Expectation& expectation,
                                        bool has_all_output, Time now) {
  const Time healed = trace.healed.value_or(now);
  if (now < healed + endless_producer_time)
    return Pending{Reason::output_unread, healed + endless_producer_time};

  if (expectation.knowledge == Knowledge::nothing) {
    if (trace.confirmed.size() >= endless_confirmations) return std::nullopt;
    return Pending{Reason::output_unknown,
                   trace.skipped.deadline(healed, endless_producer_time + delivery_timeout)};
  }
  if (expectation.is_endless && trace.last_confirmation <= healed)
    return Pending{Reason::confirmation_missing, stall_deadline(trace, expectation.limits)};
  if (expectation.is_endless) return std::nullopt;
  if (!has_all_output)
    return Pending{Reason::output_missing, settle_deadline(trace, expectation.limits)};
  return pending_surplus(trace, expectation, now);
}

}  // namespace

WaitLimits wait_limits_for(const Program& program, const AppTrace* baseline) {
  ClientTimeouts timeouts;
  Duration output_wait{};
  Duration own_wait{};
  Duration commit_wait{};
  Duration start_time{};
  if (baseline != nullptr) {
    const auto after_input = [&](Time time) {
      return baseline->skipped.between(baseline->last_input(), time);
    };
    timeouts = baseline->client.timeouts;
    // A producer that is started again repeats all its work before it makes progress.
    output_wait = std::max(after_input(baseline->last_output()), Duration{});
    own_wait =
        std::max({output_wait, baseline->longest_delay, after_input(baseline->last_progress)});
    // A baseline may end at its last commit, before that has counted as progress.
    for (const FedRecord& record : baseline->input) {
      if (record.first_acknowledged)
        commit_wait = std::max(commit_wait, after_input(*record.first_acknowledged));
    }
    Time first_request = baseline->last_output();
    for (const auto& [moment, times] : baseline->moments)
      first_request = std::min(first_request, times.front().at);
    start_time = baseline->client.first_delivery.value_or(first_request) - baseline->began;
  }

  const Duration session = timeouts.session_or_default();
  const Duration longest =
      std::max({delivery_timeout, 2 * session, timeouts.rebalance, timeouts.transaction});
  const Duration real_wait =
      baseline != nullptr ? 2 * own_wait + real_settle_time : first_real_settle_time;
  const Duration settle =
      program.settle.value_or(program.real_time ? real_wait : default_settle_time);
  return {
      .settle = std::max(settle, 2 * own_wait + surplus_time),
      .surplus = 2 * output_wait + surplus_time,
      .retry = program.real_time ? real_wait : output_wait + request_timeout + margin,
      .commit = 2 * std::max(own_wait, commit_wait) + session + 3 * margin,
      .standstill = own_wait + std::max(session, timeouts.transaction) + request_timeout + margin,
      .stall = own_wait + std::min(longest, client_timeout_max) + 3 * margin,
      .silent_work = own_wait,
      .silent_start = start_time};
}

std::optional<Pending> pending(const AppTrace& trace, const Expectation& expectation,
                               bool has_all_output, Time now) {
  if (trace.has_finished) return std::nullopt;
  // The wait for the checks covers an application that has no output to compare.
  const bool is_only_checked = trace.system->has_checks && expectation.program.writes.empty();
  if (is_only_checked && expectation.program.reads.empty()) return std::nullopt;
  if (expectation.is_lasting_producer())
    return pending_producer(trace, expectation, has_all_output, now);

  const WaitLimits& limits = expectation.limits;
  const Time stalled_at = stall_deadline(trace, limits);
  // Time does not heal a bad record, and each start of a program is costly.
  const bool is_crash_final =
      expectation.is_baseline() || (trace.disturbance.bad_input && !trace.client.skips_bad_record);
  if ((!has_all_output || trace.disturbance.bad_input) && is_crashing(trace, expectation, now))
    return Pending{Reason::crashing, is_crash_final ? now : stalled_at};
  if (expectation.is_baseline() && trace.requests.failed_in_row >= failed_requests_max)
    return Pending{Reason::requests_failing, now};
  if (!trace.input_ended)
    return Pending{Reason::input_unprocessed,
                   has_input_waiting(trace, expectation) ? stalled_at : no_deadline};

  if (is_only_checked)
    return has_consumed_input(trace, expectation)
               ? std::nullopt
               : std::optional(Pending{Reason::input_unprocessed, stalled_at});

  // A producer has no input to consume. If it exits in the baseline, it must exit now too.
  const bool is_unfinished =
      !has_consumed_input(trace, expectation) || (!expectation.has_input && expectation.exits);
  if (is_unfinished && !has_all_output) return Pending{Reason::input_unprocessed, stalled_at};
  // Only silence ends this wait, so that a program which repeats its work for ever is not done.
  if (is_unfinished && now < trace.skipped.deadline(trace.last_activity(), limits.commit))
    return Pending{Reason::commit_missing, stalled_at};

  if (expectation.knowledge == Knowledge::nothing)
    return Pending{Reason::output_unknown, std::min(settle_deadline(trace, limits),
                                                    busy_deadline(trace, limits) + limits.stall)};
  if (!has_all_output) return Pending{Reason::output_missing, settle_deadline(trace, limits)};

  if (const std::optional<Pending> surplus = pending_surplus(trace, expectation, now))
    return surplus;

  // An open transaction may still add to the output.
  if (trace.output_read_until <= std::max(now - 1500ms, trace.last_activity()))
    return Pending{Reason::output_unread, busy_deadline(trace, limits)};
  return std::nullopt;
}

std::optional<Pending> pending_surplus(const AppTrace& trace, const Expectation& expectation,
                                       Time now) {
  const bool forbids_surplus = expectation.is_baseline() ||
                               expectation.program.guarantee != checkers::Guarantee::at_least_once;
  const Time until = surplus_deadline(trace, expectation);
  if (!forbids_surplus || now >= until) return std::nullopt;
  return Pending{Reason::surplus_possible, until};
}

bool has_settled(TraceView<const RunTrace, const ProgressTrace, const InputTrace> trace,
                 const Expectation& expectation, Time now) {
  return now >= settle_deadline(trace, expectation.limits);
}

bool has_work_left(const AppTrace& trace, const Expectation& expectation, Time now) {
  if (!expectation.has_input) return false;
  if (expectation.program.reads.empty()) return true;

  // A consumer may exit after some records, as with --max-messages, or because it is idle.
  if (expectation.is_baseline()) {
    const bool was_busy = now - trace.last_progress < busy_exit_time;
    return !trace.commits.empty() &&
           (!trace.input_ended || (!trace.progress.is_acknowledged() && was_busy));
  }
  if (!expectation.exits) return true;
  return expectation.progress.is_delivered() &&
         (!trace.input_ended || !has_consumed_input(trace, expectation));
}

}  // namespace faultline::harness
