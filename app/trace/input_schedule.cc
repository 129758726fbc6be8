#include "app/trace/input_schedule.h"

#include <algorithm>

#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

// The shares of the input, in sixtieths.
constexpr std::size_t all_shares = 60;
constexpr std::size_t backlog_shares = 10;
constexpr std::size_t flow_shares = 4;
constexpr std::size_t burst_shares = 8;
constexpr std::size_t fault_shares = 9;
constexpr std::size_t periods = 3;

constexpr std::size_t flow_steps_max = 18;
constexpr std::size_t stated_bursts = 8;

// If the commit interval is shorter than this, every burst includes a commit while the program is
// busy.
constexpr Duration timer_interval_min = 500ms;
constexpr Duration period_max = 60s;
constexpr Duration period_without_timer = 1s;
constexpr Duration commit_lead_min = 2ms;

/// Converts `shares` to a number of records, rounding up. At least one record is left for after the
/// faults, unless the input has only one record.
std::size_t records_in(std::size_t shares, std::size_t records) {
  const std::size_t rounded_up = (records * shares + all_shares - 1) / all_shares;
  return records > 1 ? std::min(rounded_up, records - 1) : records;
}

class ScheduleBuilder {
 public:
  void add_step(InputStep step) {
    if (step.end <= written_) return;
    written_ = step.end;
    steps_.push_back(step);
  }

  void add_flow(std::size_t end, Duration length, std::size_t steps_max = flow_steps_max) {
    const std::size_t begin = written_;
    const std::size_t count = std::min(end - begin, steps_max);
    for (std::size_t step = 1; step <= count; ++step)
      add_step({.time = length / static_cast<std::int64_t>(count),
                .end = begin + (end - begin) * step / count});
  }

  void add_last_part(std::size_t records) {
    add_step({.cue = InputStep::Cue::end_of_faults, .end = std::min(written_ + 1, records)});
    add_flow(records, 1s);
  }

  std::size_t written() const { return written_; }
  std::vector<InputStep> take() && { return std::move(steps_); }

 private:
  std::vector<InputStep> steps_;
  std::size_t written_ = 0;
};

/// Returns the median time between two commits of the first process that commits. The first input
/// counts as a commit.
Duration commit_interval_of(TraceView<const RunTrace, const InputTrace, const WireTrace> seen) {
  std::vector<Duration> gaps;
  Time previous = seen.inputs().input.front().written;
  std::optional<std::size_t> committer;
  for (const InputCommit& commit : seen.wire().commits) {
    if (commit.sent < previous || committer.value_or(commit.start) != commit.start) continue;
    committer = commit.start;
    gaps.push_back(seen.run().skipped.between(std::exchange(previous, commit.sent), commit.sent));
  }
  if (gaps.empty()) return {};

  std::ranges::sort(gaps);
  return gaps[gaps.size() / 2];
}

/// Returns the time from the arrival of the input that completes `shares` until its output.
Duration delay_at(std::size_t shares, TraceView<const InputTrace, const OutputTrace> seen) {
  const auto last_of = [&](std::size_t count) {
    return std::max<std::size_t>(count * shares / all_shares, 1) - 1;
  };
  return seen.outputs().output_times[last_of(seen.outputs().output_times.size())] -
         seen.inputs().input[last_of(seen.inputs().input.size())].written;
}

/// Estimates how long the program works on a burst. The time for the backlog includes the start of
/// its clients, and the time for the first burst includes any earlier work, so the shorter counts.
Duration burst_time_of(TraceView<const InputTrace, const OutputTrace> seen) {
  const Duration by_backlog =
      delay_at(backlog_shares, seen) * std::int64_t{burst_shares} / std::int64_t{backlog_shares};
  const Duration by_burst = delay_at(backlog_shares + flow_shares + burst_shares, seen);
  return by_burst > Duration{} ? std::min(by_backlog, by_burst) : by_backlog;
}

}  // namespace

InputTiming measure_timing(const AppTrace& seen) {
  if (seen.input.empty() || seen.output_times.empty()) return {};
  const Duration interval = commit_interval_of(seen);
  if (interval < timer_interval_min || interval > period_max)
    return {.period = period_without_timer};

  // The commit should fall into the work on the middle record of a burst. Half of the burst's time
  // would often be the moment between two records, when nothing can be lost.
  const auto records = static_cast<std::int64_t>(
      std::max<std::size_t>(records_in(burst_shares, seen.input.size()), 1));
  const Duration per_record = burst_time_of(seen) / records;
  const Duration lead = per_record * (records / 2) + per_record / 2;
  return {.period = interval, .commit_lead = std::clamp(lead, commit_lead_min, interval / 4)};
}

std::vector<InputStep> default_schedule(std::size_t records, const InputTiming& timing,
                                        Duration duration) {
  ScheduleBuilder schedule;
  std::size_t shares = backlog_shares;
  schedule.add_step({.end = records_in(shares, records), .is_burst = true});

  for (std::size_t period = 0; period < periods; ++period) {
    shares += flow_shares;
    schedule.add_flow(records_in(shares, records), timing.period * 2 / 3);
    shares += burst_shares;
    schedule.add_step({.cue = timing.commit_lead ? InputStep::Cue::commit : InputStep::Cue::pause,
                       .time = timing.commit_lead.value_or(timing.period / 3),
                       .end = records_in(shares, records),
                       .is_burst = true});
  }

  const std::size_t end_of_faults = records_in(shares + fault_shares, records);
  const Duration first_pause = timing.period / 2;
  const Duration elapsed = timing.period * std::int64_t{periods} + first_pause;
  schedule.add_step({.time = first_pause, .end = std::min(schedule.written() + 1, end_of_faults)});
  schedule.add_flow(end_of_faults,
                    timing.waits_for_faults ? std::max<Duration>(duration - elapsed, 1s) : 1s);

  schedule.add_last_part(records);
  return std::move(schedule).take();
}

std::vector<InputStep> flowing_schedule(std::size_t records, Duration duration) {
  constexpr std::size_t shares =
      backlog_shares + periods * (flow_shares + burst_shares) + fault_shares;
  ScheduleBuilder schedule;
  schedule.add_step({.end = records_in(backlog_shares, records), .is_burst = true});
  schedule.add_flow(records_in(shares, records), std::max<Duration>(duration, 1s),
                    2 * flow_steps_max);
  schedule.add_last_part(records);
  return std::move(schedule).take();
}

std::vector<InputStep> schedule_over(std::size_t records, Duration input_time) {
  const std::size_t burst_size = (records + stated_bursts - 1) / stated_bursts;
  ScheduleBuilder schedule;
  while (schedule.written() < records) {
    const Duration pause =
        schedule.written() == 0 ? Duration{} : input_time / std::int64_t{stated_bursts};
    schedule.add_step({.time = pause,
                       .end = std::min(schedule.written() + burst_size, records),
                       .is_burst = true});
  }
  return std::move(schedule).take();
}

std::size_t first_burst_after_backlog(std::size_t records) {
  return records_in(backlog_shares + flow_shares, records);
}

std::size_t records_before_faults(std::size_t records) {
  return records_in(backlog_shares + periods * (flow_shares + burst_shares), records);
}

Time before_next_tick(Time last_tick, Duration interval, Duration lead, Time now) {
  const std::int64_t ticks = (now + lead - last_tick + interval - 1ns) / interval;
  return last_tick + std::max<std::int64_t>(ticks, 1) * interval - lead;
}

}  // namespace faultline::harness
