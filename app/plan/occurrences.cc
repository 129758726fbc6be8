#include "app/plan/occurrences.h"
#include "app/trace/trace_view.h"

#include <algorithm>
#include <span>

namespace faultline::harness {
namespace {

// The harness may read a record this long after the program has received its acknowledgement.
constexpr Duration reading_time = 3ms;

/// Returns the occurrences that a fault can target. These are the early ones, because a run with
/// faults later gets different input from the baseline.
std::span<const Reached> eligible_times(std::span<const Reached> times,
                                        TraceView<const InputTrace, const OutputTrace> baseline) {
  const Time end =
      baseline.inputs().first_part_ended.value_or(baseline.outputs().last_output() + 1s);
  const auto count = static_cast<std::size_t>(
      std::ranges::find_if(times, [&](const Reached& one) { return one.at >= end; }) -
      times.begin());
  return times.first(std::max<std::size_t>(count, 1));
}

/// A write that comes before any input belongs to the program's start, like a CREATE DATABASE.
std::span<const Reached> times_at_work(const Moment& moment, const WireTrace& baseline) {
  const std::vector<Reached>& all = *moment.times_in(baseline);
  const auto first = std::ranges::lower_bound(all, baseline.client.first_delivery.value_or(Time{}),
                                              {}, &Reached::at);
  if (moment.request->purpose != Purpose::write || first == all.end()) return all;
  return {first, all.end()};
}

/// Steps through the baseline in time order, and measures the program's unfinished work.
class WorkUnderWay {
 public:
  explicit WorkUnderWay(const AppTrace& baseline)
      : baseline_(baseline), next_(baseline.commits.begin()) {}

  /// Returns the lead of the commits over the output, whether anything has been committed, and the
  /// lead of the input over the output. Input and output counts are scaled by their totals to make
  /// them comparable. Requires: `at` never decreases between calls.
  std::tuple<std::int64_t, bool, std::int64_t> at(Time at, Duration output_lag = {}) {
    while (next_ != baseline_.commits.end() && next_->sent <= at) ++next_;
    const bool has_committed = next_ != baseline_.commits.begin();
    const auto committed = static_cast<std::int64_t>(has_committed ? std::prev(next_)->records : 0);

    const std::int64_t fed =
        std::ranges::upper_bound(baseline_.input, at, {}, &FedRecord::written) -
        baseline_.input.begin();
    const std::int64_t written = std::ranges::upper_bound(baseline_.output_times, at + output_lag) -
                                 baseline_.output_times.begin();
    const auto ahead_of_output = [&](std::int64_t inputs) {
      return inputs * std::ssize(baseline_.output) - written * std::ssize(baseline_.input);
    };
    return {std::max<std::int64_t>(ahead_of_output(committed), 0), has_committed,
            ahead_of_output(fed)};
  }

 private:
  const AppTrace& baseline_;
  std::vector<InputCommit>::const_iterator next_;
};

std::size_t busiest_of(std::span<const Reached> times, const AppTrace& baseline) {
  if (baseline.progress.queued == 0) return times.size() / 2;

  WorkUnderWay work(baseline);
  std::vector<std::tuple<std::int64_t, bool, std::int64_t>> amounts;
  for (const Reached& time : times) amounts.push_back(work.at(time.at));
  return static_cast<std::size_t>(std::ranges::max_element(amounts) - amounts.begin());
}

RequestPath path_of(const Reached& reached, const Moment& moment, const AppTrace& baseline) {
  const auto is_unfinished = [&](const FedRecord& record) {
    return record.written <= reached.at &&
           reached.at <= record.first_acknowledged.value_or(no_deadline);
  };
  const auto [committed_ahead, has_committed, fed_ahead] = WorkUnderWay(baseline).at(reached.at);
  return {moment.server, reached.context.path,
          fed_ahead > 0 || std::ranges::any_of(baseline.input, is_unfinished)};
}

}  // namespace

// The fault is armed halfway between the previous occurrence and the target occurrence, so that a
// small shift in timing does not make it miss the target.
InjectionTime time_for(const Reached& target, const RunTrace& baseline) {
  const auto since_begin = [&](Time time) {
    return std::chrono::floor<std::chrono::microseconds>(time - baseline.began);
  };
  return {since_begin(target.previous + (target.at - target.previous) / 2), since_begin(target.at)};
}

InjectionTime time_of(Occurrence occurrence, const Moment& moment, const AppTrace& baseline) {
  if (occurrence == Occurrence::first)
    return time_for(moment.times_in(baseline)->front(), baseline);

  const std::span<const Reached> times = eligible_times(times_at_work(moment, baseline), baseline);
  std::size_t index = 0;
  if (occurrence == Occurrence::busiest) index = busiest_of(times, baseline);
  if (occurrence == Occurrence::middle) index = times.size() / 2;
  if (occurrence == Occurrence::last) index = times.size() - 1;
  InjectionTime time = time_for(times[index], baseline);
  if (occurrence == Occurrence::busiest) time.target = path_of(times[index], moment, baseline);
  return time;
}

std::vector<PathTime> other_paths_of(const Moment& moment, const AppTrace& baseline) {
  const std::vector<Reached>& all = *moment.times_in(baseline);
  const std::span<const Reached> early = eligible_times(times_at_work(moment, baseline), baseline);
  const RequestContext& usual = early[busiest_of(early, baseline)].context;
  std::map<std::string_view, std::vector<Reached>> by_path;
  for (const Reached& one : all) {
    if (one.context.path != usual.path) by_path[one.context.path].push_back(one);
  }

  std::vector<PathTime> paths;
  for (const auto& [path, times] : by_path) {
    const std::span<const Reached> eligible = eligible_times(times, baseline);
    const Reached& busiest = eligible[busiest_of(eligible, baseline)];
    paths.push_back({time_for(busiest, baseline), times.size(),
                     busiest.context.subject() != usual.subject(),
                     std::get<0>(WorkUnderWay(baseline).at(busiest.at, reading_time)) > 0,
                     busiest.at >= baseline.first_part_ended.value_or(no_deadline)});
    paths.back().time.target = path_of(busiest, moment, baseline);
  }
  return paths;
}

std::optional<std::int64_t> occurrence_in(const TurnTrace& turn, std::string_view probe,
                                          const RequestPath& target, const AppTrace& baseline) {
  const Period burst{turn.armed, target.has_work ? turn.burst_ended : turn.period.to};
  std::map<std::uint64_t, Time> at_work;  // The key is the occurrence.
  std::vector<Reached> fitting;
  for (const auto& [moment, times] : baseline.moments) {
    if (moment.first != probe) continue;
    for (const Reached& one : times) {
      at_work[one.occurrence] = one.at;
      if (burst.contains(one.at) && moment.second == target.server &&
          one.context.path == target.path)
        fitting.push_back(one);
    }
  }

  // An idle request is no moment, but it is counted.
  std::erase_if(at_work, [&](const auto& one) { return one.second < baseline.turns[0].period.to; });
  if (fitting.empty() || at_work.rbegin()->first - at_work.begin()->first >= at_work.size())
    return std::nullopt;

  const std::uint64_t chosen =
      fitting[target.has_work ? busiest_of(fitting, baseline) : 0].occurrence;
  return std::ranges::count_if(
      at_work, [&](const auto& one) { return one.first <= chosen && burst.contains(one.second); });
}

bool commits_ahead_of_output(const AppTrace& baseline) {
  WorkUnderWay work(baseline);
  return std::ranges::any_of(baseline.commits, [&](const InputCommit& commit) {
    return std::get<0>(work.at(commit.sent, reading_time)) > 0;
  });
}

}  // namespace faultline::harness
