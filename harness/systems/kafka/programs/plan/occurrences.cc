#include "harness/systems/kafka/programs/plan/occurrences.h"

#include <algorithm>
#include <map>
#include <span>

namespace faultline::harness {
namespace {

/// The first occurrences, in whose time a run with faults still has the input of the baseline.
std::span<const Time> aimable_times(const std::vector<Time>& times, const Observation& baseline) {
  const Time end = baseline.first_part_ended.value_or(baseline.last_output() + 1s);
  const auto count = static_cast<std::size_t>(std::ranges::lower_bound(times, end) - times.begin());
  return std::span(times).first(std::max<std::size_t>(count, 1));
}

/// Follows the baseline through time, and says how much work was under way.
class WorkUnderWay {
 public:
  explicit WorkUnderWay(const Observation& baseline) : baseline_(baseline), next_(baseline.wire.exchanges.begin()) {}

  /// How far the commits are ahead of the output, whether any has been made, and how far the input is ahead of the output. The
  /// three kinds of record are compared as shares of their totals. Requires: `at` does not go back from call to call.
  std::tuple<std::int64_t, bool, std::int64_t> at(Time at) {
    for (; next_ != baseline_.wire.exchanges.end() && next_->sent <= at; ++next_) {
      has_committed_ = has_committed_ || next_->api == protocol::ApiKey::offset_commit || next_->commits;
      if (next_->api != protocol::ApiKey::offset_commit) continue;
      for (const OffsetSpan& span : next_->offsets) commits_[span.partition] = span.end;
    }
    std::int64_t committed = 0;
    for (const auto& [partition, offset] : commits_) committed += offset;

    const std::int64_t fed = std::ranges::upper_bound(baseline_.input, at, {}, &FedRecord::written) - baseline_.input.begin();
    const std::int64_t written = std::ranges::upper_bound(baseline_.output_times, at) - baseline_.output_times.begin();
    const auto ahead_of_output = [&](std::int64_t inputs) {
      return inputs * std::ssize(baseline_.output) - written * std::ssize(baseline_.input);
    };
    return {std::max<std::int64_t>(ahead_of_output(committed), 0), has_committed_, ahead_of_output(fed)};
  }

 private:
  const Observation& baseline_;
  std::deque<Exchange>::const_iterator next_;
  std::map<std::string, std::int64_t> commits_;  // outside of transactions
  bool has_committed_ = false;
};

std::size_t busiest_of(std::span<const Time> times, const Observation& baseline) {
  if (baseline.input.empty()) return times.size() / 2;

  WorkUnderWay work(baseline);
  std::vector<std::tuple<std::int64_t, bool, std::int64_t>> amounts;
  for (const Time time : times) amounts.push_back(work.at(time));
  return static_cast<std::size_t>(std::ranges::max_element(amounts) - amounts.begin());
}

}  // namespace

AimedTime time_of(Occurrence occurrence, const Probe& probe, const Observation& baseline) {
  const std::span<const Time> times = aimable_times(baseline.moments.at(&probe), baseline);
  std::size_t index = 0;
  if (occurrence == Occurrence::busiest) index = busiest_of(times, baseline);
  if (occurrence == Occurrence::middle) index = times.size() / 2;
  if (occurrence == Occurrence::last) index = times.size() - 1;

  // The fault begins to wait half-way from the previous occurrence, so that a small shift does not make it miss this one.
  const Time previous = index == 0 ? baseline.began : times[index - 1];
  const auto since_begin = [&](Time time) { return std::chrono::floor<std::chrono::microseconds>(time - baseline.began); };
  return {since_begin(previous + (times[index] - previous) / 2), since_begin(times[index])};
}

}  // namespace faultline::harness
