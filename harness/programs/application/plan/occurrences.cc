#include "harness/programs/application/plan/occurrences.h"

#include <algorithm>
#include <span>

namespace faultline::harness {
namespace {

/// Returns the occurrences that a fault can target. These are the early ones, because a run with
/// faults later gets different input from the baseline.
std::span<const Reached> eligible_times(const std::vector<Reached>& times,
                                        const AppTrace& baseline) {
  const Time end = baseline.first_part_ended.value_or(baseline.last_output() + 1s);
  const auto count = static_cast<std::size_t>(
      std::ranges::find_if(times, [&](const Reached& one) { return one.at >= end; }) -
      times.begin());
  return std::span(times).first(std::max<std::size_t>(count, 1));
}

/// Steps through the baseline in time order, and measures the program's unfinished work.
class WorkUnderWay {
 public:
  explicit WorkUnderWay(const AppTrace& baseline)
      : baseline_(baseline), next_(baseline.commits.begin()) {}

  /// Returns the lead of the commits over the output, whether anything has been committed, and the
  /// lead of the input over the output. Input and output counts are scaled by their totals to make
  /// them comparable. Requires: `at` never decreases between calls.
  std::tuple<std::int64_t, bool, std::int64_t> at(Time at) {
    while (next_ != baseline_.commits.end() && next_->sent <= at) ++next_;
    const bool has_committed = next_ != baseline_.commits.begin();
    const auto committed = static_cast<std::int64_t>(has_committed ? std::prev(next_)->records : 0);

    const std::int64_t fed =
        std::ranges::upper_bound(baseline_.input, at, {}, &FedRecord::written) -
        baseline_.input.begin();
    const std::int64_t written =
        std::ranges::upper_bound(baseline_.output_times, at) - baseline_.output_times.begin();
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

}  // namespace

InjectionTime time_of(Occurrence occurrence, const Moment& moment, const AppTrace& baseline) {
  const std::span<const Reached> times = eligible_times(*moment.times_in(baseline), baseline);
  std::size_t index = 0;
  if (occurrence == Occurrence::busiest) index = busiest_of(times, baseline);
  if (occurrence == Occurrence::middle) index = times.size() / 2;
  if (occurrence == Occurrence::last) index = times.size() - 1;

  // The fault is armed halfway between the previous occurrence and the target occurrence, so that a
  // small shift in timing does not make it miss the target.
  const Time at = times[index].at;
  const Time previous = times[index].previous;
  const auto since_begin = [&](Time time) {
    return std::chrono::floor<std::chrono::microseconds>(time - baseline.began);
  };
  return {since_begin(previous + (at - previous) / 2), since_begin(at)};
}

}  // namespace faultline::harness
