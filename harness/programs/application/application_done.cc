// Waits until an application is done, and gathers the inputs for the decisions in completion.h.
#include <algorithm>
#include "harness/programs/application/application.h"
#include "harness/programs/application/findings/expected_output.h"
#include "harness/programs/application/findings/warnings.h"

namespace faultline::harness {
namespace {

constexpr Duration completion_interval = 250ms;
// Each query starts a new process, so the harness polls less often while the rows do not change.
constexpr Duration rows_interval_min = 1s;
constexpr Duration rows_interval_max = 30s;
// A fault-free run is abandoned after this many consecutive failed requests, which take more than a
// minute.
constexpr std::size_t failed_requests_max = 8;
// The number of consecutive failed requests that indicates a stall. Broken connections in a pool
// could explain fewer failures.
constexpr std::size_t failed_requests_of_stall = 4;
// A producer that never ends is watched for this long after the faults.
constexpr Duration endless_producer_time = 20s;
// In a fault-free run, a producer is watched until it has confirmed this many records, because it
// may only be slow and still exit.
constexpr std::size_t endless_confirmations = 100;
// A process that exits within this time after its last progress was not idle.
constexpr Duration busy_exit_time = 2s;
// A run without faults ends when each instance has crashed this often without progress in between.
constexpr std::int64_t crashes_max = 4;

/// Returns whether the program's current pause in its output is at most twice its longest earlier
/// pause.
bool is_still_writing(const Observation& seen, Time now) {
  Duration longest = 1s;
  for (std::size_t i = 1; i < seen.output_times.size(); ++i)
    longest = std::max(longest, seen.output_times[i] - seen.output_times[i - 1]);
  return now - seen.last_output() <= 2 * longest;
}

/// Returns whether a write has an unknown outcome, so that the program may still retry it.
bool has_unanswered_write(const Observation& seen) {
  const auto is_running = [&](const FailedSend& send) {
    return !seen.starts[send.exchange->start].ended;
  };
  if (std::ranges::any_of(unacknowledged_sends(seen), is_running)) return true;

  // If a consumer commits offsets, these offsets already show that its calls have finished.
  const auto has_failed = [&](const ServerCall& call) {
    return !call.inputs.empty() && (!call.responded || !call.error.empty());
  };
  const bool is_restarted = std::ranges::any_of(
      seen.starts, [](const ProgramStart& start) { return start.ended.has_value(); });
  return seen.wire.committed.empty() && !seen.calls.empty() &&
         (is_restarted || std::ranges::any_of(seen.calls, has_failed));
}

}  // namespace

bool Application::has_finished() const {
  return std::ranges::all_of(instances_, &ProgramNode::has_finished);
}

bool Application::is_output_read() const {
  return topics_.empty() ||
         output_complete_at_ >
             std::max({now() - 1500ms, last_activity(), context_.health.leaders_unsure_until()});
}

void Application::poll_rows() {
  if (!seen_.input_ended || now() < rows_read_at_ + rows_interval_) return;

  const bool has_changed = read_rows_once();
  rows_interval_ = std::clamp(has_changed ? rows_interval_ / 2 : rows_interval_ * 2,
                              rows_interval_min, rows_interval_max);
}

/// Returns whether the program is a producer that has `confirms` and does not exit.
bool Application::is_lasting_producer() const {
  return !has_input_ && !program_.confirms.empty() &&
         (baseline_ == nullptr || !baseline_->has_finished);
}

/// Returns whether to restart a consumer that has exited with status 0, as a Kubernetes Deployment
/// would.
bool Application::has_work_left() const {
  if (!has_input_) return false;
  if (program_.reads.empty()) return true;
  if (context_.is_baseline) return has_left_input_behind();
  if (!baseline_->has_finished) return true;
  return baseline_->has_fetched_input && (!seen_.input_ended || !progress_.has_consumed_input());
}

/// Returns whether a consumer exits after some records, as with --max-messages. A consumer that
/// exits because it is idle has done its work.
bool Application::has_left_input_behind() const {
  if (seen_.wire.committed.empty()) return false;
  if (!seen_.input_ended) return true;
  return !progress_.has_committed_input() && progress_.standstill(now()) < busy_exit_time;
}

/// Returns whether the program is currently expected to make progress.
bool Application::has_work() {
  if (has_finished() || completion_ != Completion::working) return false;
  if (has_input_) return progress_.has_input_waiting() && !(seen_.input_ended && has_all_output());
  if (baseline_ == nullptr) return now() - seen_.began < endless_producer_time;
  if (program_.confirms.empty()) return seen_.output.size() < baseline_->output.size();
  return baseline_->has_finished || baseline_->is_endless;
}

/// Returns whether all expected output has arrived. The result is cached until the output changes.
bool Application::has_all_output() {
  if (baseline_ == nullptr) return false;
  context_.update_excuses();

  const bool counts_records =
      program_.confirms.empty() && program_.guarantee != checkers::Guarantee::last_value;
  if (counts_records && seen_.excuses == Excuses() &&
      seen_.output.size() < baseline_->output.size())
    return false;
  if (seen_.confirmed.size() < baseline_->confirmed.size()) return false;

  // The second fault-free run cannot compare its output yet, because the harness does not know
  // which parts change from run to run.
  if (counts_records && context_.is_baseline && baseline_->identity.comparisons.empty())
    return true;

  const std::vector<std::size_t> state{seen_.output.size(), seen_.output_revision,
                                       seen_.confirmed.size(), seen_.excuses.inputs.size(),
                                       seen_.excuses.dead_letters};
  if (std::exchange(state_compared_, state) == state) return had_all_output_;

  const checkers::OutputDifference difference = difference_of(program_, seen_, *baseline_);
  had_all_output_ = difference.lost.empty() && difference.wrong_last.empty();
  return had_all_output_;
}

// Transfers count as activity, because after a long rebalance the program receives all its input at
// once and still has to write its output.
Time Application::last_activity() const {
  Time last = std::max({healed_at_, seen_.last_output(), seen_.input_ended.value_or(Time{})});
  if (!seen_.starts.empty()) last = std::max(last, seen_.starts.back().began);
  return std::max(last, seen_.wire.last_transfer());
}

/// Returns whether the program may still hold missing records and write them later. The result is
/// cached until the next request. A program that also reads its own topic could recover any record
/// from there.
bool Application::may_hold_records() {
  if (baseline_ == nullptr)
    return !program_.real_time || seen_.output.empty() || !progress_.has_committed_input();
  if (now() - last_activity() < limits_.retry || !program_.confirms.empty()) return true;
  if (std::exchange(exchanges_examined_, seen_.wire.exchanges.size()) ==
      seen_.wire.exchanges.size())
    return may_hold_records_;

  const auto is_of_input = [&](const auto& entry) {
    return std::ranges::count(program_.reads, topic_in(entry.first.second)) > 0;
  };
  const std::vector<checkers::OutputRecord> expected = expected_of(seen_, *baseline_);
  const auto is_held = [&](std::size_t index) { return may_be_held(seen_, expected[index]); };
  const std::vector<std::size_t> missing = difference_of(program_, seen_, *baseline_).lost;
  may_hold_records_ = missing.empty() || missing.size() > records_examined_max ||
                      !std::ranges::all_of(seen_.wire.positions, is_of_input) ||
                      std::ranges::any_of(missing, is_held);
  return may_hold_records_;
}

ProgramStatus Application::program_status() {
  // A producer has no input to consume. If it exited in the fault-free run, it counts as unfinished
  // until it exits in this run too.
  const bool must_end = !has_input_ && baseline_ != nullptr && baseline_->has_finished;
  const bool forbids_surplus =
      context_.is_baseline || program_.guarantee != checkers::Guarantee::at_least_once;
  return {.has_finished = has_finished(),
          .has_input_ended = seen_.input_ended.has_value(),
          .has_consumed_input = !must_end && progress_.has_consumed_input(),
          .has_all_output = has_all_output(),
          .forbids_surplus = forbids_surplus,
          .may_send_again = forbids_surplus && had_all_output_ && has_unanswered_write(seen_),
          .may_hold_records = may_hold_records(),
          .silence = now() - last_activity(),
          .standstill = progress_.standstill(now())};
}

bool Application::crashes_again_and_again() const {
  const Time since = seen_.output.empty() ? seen_.began : progress_.last_progress();
  const auto is_recent_crash = [&](const ProgramStart& start) {
    return start.has_crashed() && start.began >= since;
  };
  return std::ranges::count_if(seen_.starts, is_recent_crash) >= crashes_max * program_.count;
}

Completion Application::await_completion() {
  while (!context_.has_failed()) {
    if (context_.is_baseline && crashes_again_and_again()) return Completion::stalled;
    if (context_.is_baseline && seen_.requests_failed_in_row >= failed_requests_max)
      return Completion::stalled;
    if (is_fed_ && !seen_.input_ended) seen_.input_ended = now();
    poll_rows();

    const ProgramStatus status = program_status();
    const Completion completion = completion_of(status, limits_);
    // An open transaction may still add to the output. The audit reads to the end in any case.
    const bool may_end =
        status.has_finished || status.standstill >= limits_.stall || is_output_read();
    const bool fails_each_request =
        seen_.requests_failed_in_row >= failed_requests_of_stall && status.standstill >= 1min;
    if (completion != Completion::working && may_end)
      return fails_each_request ? Completion::stalled : completion;
    run_.world.run_for(completion_interval);
  }
  return Completion::done;
}

/// Watches a producer that does not exit. An endless producer has stalled if it confirms no further
/// records.
Completion Application::watch_lasting_producer() {
  const std::size_t confirmed_before = seen_.confirmed.size();
  run_.wait_until([this] { return context_.has_failed() || has_finished(); },
                  after(now(), endless_producer_time));
  if (baseline_ == nullptr) {
    const auto has_shown_enough = [this] {
      return context_.has_failed() || has_finished() ||
             seen_.confirmed.size() >= endless_confirmations;
    };
    run_.wait_until(has_shown_enough, after(now(), limits_.send));
    seen_.is_endless = !has_finished() && is_still_writing(seen_, now());
    return Completion::done;
  }

  // If the producer has a fixed number of records, the harness waits until the timeouts of its
  // sends have passed.
  const auto goes_on = [&] {
    if (context_.has_failed() || has_finished()) return true;
    if (baseline_->is_endless) return seen_.confirmed.size() > confirmed_before;
    return has_all_output() || now() - last_activity() >= limits_.send;
  };
  const bool has_gone_on = run_.wait_until(goes_on, after(now(), limits_.stall));
  return has_gone_on || !baseline_->is_endless ? Completion::done : Completion::stalled;
}

}  // namespace faultline::harness
