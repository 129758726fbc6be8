#include "harness/programs/application/progress.h"

#include <algorithm>

namespace faultline::harness {
namespace {

constexpr Duration holding_time_min = 400ms;

/// Updates `highest`, and returns whether `value` is higher than all earlier values.
bool raise(std::int64_t& highest, std::int64_t value) {
  return value > std::exchange(highest, std::max(highest, value));
}

/// Returns the time at which the program got its first record. Before that time, the program is
/// only starting up.
Time first_fetch_in(const Observation& seen) {
  const auto first =
      std::ranges::find(seen.wire.exchanges, protocol::ApiKey::fetch, &Exchange::api);
  return first != seen.wire.exchanges.end() ? first->responded.value_or(first->sent) : seen.began;
}

}  // namespace

std::int64_t largest_batch_in(const Observation& baseline) {
  const std::vector<Time>& times = baseline.output_times;
  // Estimates how many input records correspond to `outputs` output records, rounding up.
  const auto inputs_for = [&](std::size_t outputs) {
    return static_cast<std::int64_t>((outputs * baseline.input.size() + times.size() - 1) /
                                     times.size());
  };

  std::int64_t largest = 0;
  std::optional<std::size_t> batch_begin;
  Time previous = first_fetch_in(baseline);
  for (std::size_t index = 0; index < times.size(); ++index) {
    // A batch begins after a pause in the output, if unprocessed input was waiting during the
    // pause.
    const Time held_since = times[index] - holding_time_min;
    if (held_since >= previous) {
      const auto fed =
          std::ranges::upper_bound(baseline.input, held_since, {}, &FedRecord::written) -
          baseline.input.begin();
      batch_begin = fed > inputs_for(index) ? std::optional(index) : std::nullopt;
    }
    if (batch_begin) largest = std::max(largest, inputs_for(index + 1 - *batch_begin));
    previous = times[index];
  }
  return largest;
}

void ProgressMonitor::tick(Time now, bool can_serve, bool has_work) {
  const bool had_input_waiting = has_input_waiting();
  update_input_ends();

  const bool has_output = has_new_output();
  const bool has_offset = has_higher_offset();
  const bool waits_for_input = !seen_.input_ended && !had_input_waiting;
  const bool has_more_input = std::exchange(inputs_read_, seen_.input.size()) != seen_.input.size();
  const bool has_served_request =
      has_more_input && seen_.input.back().partition.empty() && seen_.requests_failed_in_row == 0;
  const bool has_advanced = has_output || has_offset || has_served_request;
  if (has_advanced || !can_serve || waits_for_input) last_progress_ = now;

  waits_since_ = has_work ? std::max(waits_since_, last_progress_) : now;
  if (now - waits_since_ > seen_.longest_standstill.length)
    seen_.longest_standstill = {waits_since_, now - waits_since_};
}

void ProgressMonitor::update_input_ends() {
  const WireLog& wire = (baseline_ != nullptr ? *baseline_ : seen_).wire;
  for (const auto& [partition, end] : seen_.input_ends) {
    if (wire.has_fetched_from(partition)) input_ends_[partition] = end;
  }
}

// Only a limited number of records count as progress. Otherwise a program that prints the time
// every second would keep its run alive.
bool ProgressMonitor::has_new_output() {
  const std::size_t ids_max =
      baseline_ != nullptr ? 2 * baseline_->output.size() : seen_.input.size();
  const std::size_t before = output_ids_.size() + confirmed_ids_.size();
  if (std::exchange(revision_read_, seen_.output_revision) != seen_.output_revision)
    outputs_read_ = 0;
  for (; outputs_read_ < seen_.output.size(); ++outputs_read_) {
    if (output_ids_.size() < ids_max) output_ids_.insert(seen_.output[outputs_read_].id);
  }
  if (output_ids_.size() + confirmed_ids_.size() > before) return true;

  if (std::exchange(confirmations_read_, seen_.confirmed.size()) != seen_.confirmed.size()) {
    for (const auto& [start, id] : seen_.confirmed) {
      if (confirmed_ids_.size() < ids_max) confirmed_ids_.insert(id);
    }
  }
  return output_ids_.size() + confirmed_ids_.size() > before;
}

bool ProgressMonitor::has_higher_offset() {
  bool any = false;
  for (const auto& [partition, end] : input_ends_)
    any = raise(highest_commits_[partition], committed(partition)) || any;
  if (commits_all()) return any;

  for (const auto& [reader, position] : seen_.wire.positions) {
    if (input_ends_.contains(reader.second))
      any = raise(highest_fetches_[reader.second], position.next) || any;
  }
  return any;
}

std::int64_t ProgressMonitor::committed(const std::string& partition) const {
  return seen_.wire.committed_offset(partition);
}

/// Returns whether the program has committed or fetched the partition up to `end`. A fetch counts
/// only if its process is still running or has exited successfully on its own.
bool ProgressMonitor::is_fetched(const std::string& partition, std::int64_t end) const {
  return committed(partition) >= end ||
         std::ranges::any_of(seen_.wire.positions, [&](const auto& entry) {
           const auto& [reader, position] = entry;
           const ProgramStart& start = seen_.starts[reader.first];
           const bool keeps_records =
               !start.ended || (start.exit && start.exit->succeeded() && !start.terminated);
           return reader.second == partition && keeps_records &&
                  std::max(position.next, position.received) >= end;
         });
}

/// Returns whether a running process has skipped to the end of the partition, and so will never
/// commit the earlier records.
bool ProgressMonitor::is_skipped(const std::string& partition, std::int64_t end) const {
  const auto has_reset = [&](const Exchange& lookup) {
    if (!lookup.asks_for_end || !lookup.is_acknowledged() || seen_.starts[lookup.start].ended)
      return false;
    const auto position = seen_.wire.positions.find({lookup.start, partition});
    return position != seen_.wire.positions.end() && position->second.next >= end &&
           position->second.received == 0;
  };
  return std::ranges::any_of(seen_.wire.exchanges, has_reset) &&
         seen_.wire.committed_offset(partition) == 0;
}

bool ProgressMonitor::has_committed_input() const {
  return std::ranges::all_of(input_ends_,
                             [&](const auto& end) { return committed(end.first) >= end.second; });
}

bool ProgressMonitor::has_fetched_input() const {
  return std::ranges::all_of(input_ends_,
                             [&](const auto& end) { return is_fetched(end.first, end.second); });
}

bool ProgressMonitor::has_consumed_input() const {
  return std::ranges::all_of(input_ends_, [&](const auto& entry) {
    const auto& [partition, end] = entry;
    const std::int64_t without_faults =
        baseline_ != nullptr ? baseline_->wire.committed_offset(partition) : 0;
    const std::int64_t expected = commits_all() ? end : std::min(without_faults, end);
    return is_fetched(partition, end) &&
           (committed(partition) >= expected || is_skipped(partition, end));
  });
}

/// Returns whether the program may be waiting for a full batch that the harness has not written
/// yet. The program may collect a separate batch for each partition.
bool ProgressMonitor::may_wait_for_batch() const {
  if (batch_size_ == 0 || seen_.input_ended) return false;

  // Count records instead of subtracting offsets, because markers and gaps also consume offsets.
  std::map<std::string_view, std::int64_t> uncommitted;
  for (const FedRecord& record : seen_.input) {
    const bool waits =
        input_ends_.contains(record.partition) && record.offset >= committed(record.partition);
    if (waits && ++uncommitted[record.partition] > batch_size_) return false;
  }
  return true;
}

bool ProgressMonitor::has_input_waiting() const {
  if (seen_.is_request_waiting) return true;
  if (may_wait_for_batch()) return !has_fetched_input();

  const bool commits = commits_all() || (baseline_ == nullptr && !seen_.wire.committed.empty());
  return commits ? !has_committed_input() : !has_fetched_input();
}

}  // namespace faultline::harness
