#include "app/check/progress.h"

#include <algorithm>

#include "app/trace/trace_view.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

using Knowledge = Expectation::Knowledge;

/// Updates `highest`, and returns whether `value` is higher than all earlier values.
bool raise(std::size_t& highest, std::size_t value) {
  return value > std::exchange(highest, std::max(highest, value));
}

}  // namespace

bool has_consumed_input(const RunTrace& trace, const Expectation& expectation) {
  const InputProgress& progress = trace.progress;
  if (expectation.acknowledges_all()) return progress.is_acknowledged();
  return progress.is_delivered() &&
         progress.acknowledged >= std::min(expectation.progress.acknowledged, progress.queued);
}

bool has_input_waiting(TraceView<const RunTrace, const InputTrace, const WireTrace> trace,
                       const Expectation& expectation) {
  if (trace.inputs().requests.is_waiting) return true;

  const bool may_wait_for_batch =
      !trace.inputs().input_ended && trace.run().progress.longest_backlog <= expectation.batch_size;
  const bool acknowledges =
      expectation.acknowledges_all() ||
      (expectation.knowledge == Knowledge::nothing && !trace.wire().commits.empty());
  return acknowledges && !may_wait_for_batch ? !trace.run().progress.is_acknowledged()
                                             : !trace.run().progress.is_delivered();
}

void ProgressMonitor::tick(Time now, bool can_serve, bool has_all_output) {
  const InputProgress& progress = trace_.progress;
  ENSURE(progress.acknowledged <= progress.delivered && progress.delivered <= progress.queued);

  const bool has_output = has_new_output();
  const bool has_written = has_new_write();
  const bool has_advanced = has_taken_input() || has_output || has_written;
  const bool is_waiting = has_input_waiting(trace_, expectation_);
  const bool has_new_work = !std::exchange(had_input_waiting_, is_waiting) && is_waiting;
  if (!is_waiting || has_new_work) backlog_since_ = now;
  own_.longest_backlog_time = std::max(trace_.longest_backlog_time, now - backlog_since_);
  if (has_advanced || !can_serve || (has_new_work && !trace_.input_ended)) own_.last_progress = now;

  const bool waits = trace_.last_progress < now && has_work(now, has_all_output);
  const Duration length = trace_.skipped.between(waits_since_, now);
  Standstill& longest = own_.longest_standstill;
  if (waits && length > longest.length) longest = {waits_since_, length};
  if (waits) return;

  if (longest.began == waits_since_ && !longest.ended) longest.ended = now;
  if (has_advanced && waits_since_ >= trace_.began)
    own_.longest_delay = std::max(trace_.longest_delay, length);
  waits_since_ = now;
}

/// Returns whether the program is currently expected to make progress.
bool ProgressMonitor::has_work(Time now, bool has_all_output) const {
  if (trace_.has_finished || trace_.ended != Time{} || now == trace_.began) return false;
  if (expectation_.has_input) return had_input_waiting_ && !(trace_.input_ended && has_all_output);

  if (expectation_.knowledge == Knowledge::nothing) return trace_.output.empty();
  if (expectation_.program.confirms.empty())
    return trace_.output.size() < expectation_.records.size();
  return expectation_.exits || expectation_.is_endless;
}

// Only a limited number of records count as progress. Otherwise a program that prints the time
// every second, or every hour, would keep its run alive.
bool ProgressMonitor::has_new_output() {
  const bool is_known = expectation_.knowledge != Knowledge::nothing;
  std::size_t ids_max = is_known ? 2 * expectation_.records.size() : trace_.input.size();
  if (!is_known && trace_.skipped.total() > Duration{}) ids_max = 0;
  const auto count = [this] {
    return output_ids_.size() + confirmed_ids_.size() + inputs_with_output_.size();
  };
  const std::size_t before = count();

  if (std::exchange(revision_read_, trace_.output_revision) != trace_.output_revision)
    outputs_read_ = 0;
  for (; outputs_read_ < trace_.output.size(); ++outputs_read_) {
    const checkers::OutputRecord& record = trace_.output[outputs_read_];
    if (output_ids_.size() < ids_max) output_ids_.insert(record.id);
    inputs_with_output_.insert(record.inputs.begin(), record.inputs.end());
  }
  if (count() > before) return true;

  if (std::exchange(confirmations_read_, trace_.confirmed.size()) != trace_.confirmed.size()) {
    for (const auto& [start, id] : trace_.confirmed) {
      if (confirmed_ids_.size() < ids_max) confirmed_ids_.insert(id);
    }
  }
  return count() > before;
}

// A query's output is read rarely, and a commit may wait for a slow timer, so the first write for
// each input counts too. A write without an id does not, because it may be a heartbeat.
bool ProgressMonitor::has_new_write() {
  for (; calls_read_ < trace_.calls.size(); ++calls_read_) {
    const ServerCall& call = trace_.calls[calls_read_];
    if (call.is_write() && !call.inputs.empty()) open_writes_.push_back(calls_read_);
  }

  const std::size_t before = inputs_with_write_.size();
  std::erase_if(open_writes_, [this](std::size_t index) {
    const ServerCall& call = trace_.calls[index];
    if (call.responded && call.has_changed_data)
      inputs_with_write_.insert(call.inputs.begin(), call.inputs.end());
    return call.responded || trace_.starts[call.start].ended;
  });
  return inputs_with_write_.size() > before;
}

bool ProgressMonitor::has_taken_input() {
  const bool has_more = std::exchange(inputs_read_, trace_.input.size()) != trace_.input.size();
  const bool has_served =
      has_more && trace_.input.back().is_request() && trace_.requests.failed_in_row == 0;
  const bool has_acknowledged = raise(highest_.acknowledged, trace_.progress.acknowledged);
  const bool has_received = raise(highest_.delivered, trace_.progress.delivered);
  return has_served || has_acknowledged || (has_received && !expectation_.acknowledges_all());
}

}  // namespace faultline::harness
