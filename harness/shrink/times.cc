#include "harness/shrink/times.h"

#include <algorithm>
#include <array>
#include <optional>

#include "base/check.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness {
namespace {

using harness::FaultParameters;

constexpr std::array stated_times{&FaultParameters::delay, &FaultParameters::lasts,
                                  &FaultParameters::restart_after, &FaultParameters::latency};

constexpr Duration shortest_duration = 1ms;  // A scenario file cannot have a shorter duration.

// Replaces each time with `change(time)`, in the order of times_of().
template <class Change>
void change_times(harness::Scenario& scenario, Change change) {
  Duration before{};  // The old time of the previous fault.
  Duration now{};     // The new time of the previous fault.
  for (harness::FaultSpec& fault : scenario.faults) {
    if (has_episodes(scenario)) before = now = {};  // Each episode has a time of its own.
    const Duration pause = fault.at.low - before;
    before = fault.at.low;
    now += change(pause);
    fault.at = {now, now};
  }
  if (has_own_duration(scenario))
    scenario.duration =
        std::max<Duration>(now + change(scenario.duration - before), shortest_duration);

  for (harness::FaultSpec& fault : scenario.faults) {
    for (const auto member : stated_times) {
      std::optional<harness::Range<Duration>>& time = fault.*member;
      if (!time) continue;
      const Duration changed = change(time->low);
      time = {changed, changed};
    }
  }

  for (ScenarioStep& step : scenario.steps) {
    for (const std::string_view key : {"for", "restart_after"}) {
      Node* stated = step.arguments.find(key);
      const std::optional<Duration> time = stated ? parse_duration(stated->text) : std::nullopt;
      if (time) stated->text = format_duration(change(*time));
    }
  }
}

void drop_late_branches(harness::Scenario& scenario) {
  std::erase_if(scenario.branches,
                [&](const harness::Branch& branch) { return branch.at > scenario.duration; });
}

// Rounds `time` down to `digits` significant digits.
Duration cut_to_digits(Duration time, int digits) {
  std::int64_t limit = 1;
  for (int i = 0; i < digits; ++i) limit *= 10;
  std::int64_t unit = 1;
  while (time.count() / unit >= limit) unit *= 10;
  return Duration(time.count() / unit * unit);
}

}  // namespace

std::vector<Duration> times_of(const harness::Scenario& scenario) {
  std::vector<Duration> times;
  harness::Scenario read = scenario;
  change_times(read, [&](Duration time) {
    times.push_back(time);
    return time;
  });
  return times;
}

harness::Scenario with_times(harness::Scenario scenario, const std::vector<Duration>& times) {
  std::size_t next = 0;
  change_times(scenario, [&](Duration) { return times[next++]; });
  ENSURE(next == times.size());
  drop_late_branches(scenario);
  return scenario;
}

std::vector<Duration> shorter_than(Duration time) {
  std::vector<Duration> shorter;
  for (const Duration one :
       {Duration{}, cut_to_digits(time / 10, 1), cut_to_digits(time / 2, 1), cut_to_digits(time, 1),
        cut_to_digits(time, 2), cut_to_digits(time, 3), cut_to_digits(time, 4)}) {
    const bool is_new = std::ranges::find(shorter, one) == shorter.end();
    // Below one millisecond, only zero counts as a simpler value.
    const bool is_simple = one == Duration{} || one >= 1ms;
    if (one < time && is_new && is_simple) shorter.push_back(one);
  }
  return shorter;
}

harness::Scenario ending_at(harness::Scenario scenario, Duration end) {
  scenario.duration = std::max<Duration>(end, shortest_duration);
  std::erase_if(scenario.faults,
                [&](const harness::FaultSpec& fault) { return fault.at.low > end; });
  drop_late_branches(scenario);
  return scenario;
}

harness::Scenario without_stretch(harness::Scenario scenario, std::size_t first,
                                  std::size_t count) {
  ENSURE(first + count < scenario.faults.size());
  const auto begin = scenario.faults.begin() + static_cast<std::ptrdiff_t>(first);
  const auto end = begin + static_cast<std::ptrdiff_t>(count);
  const Duration saved = has_episodes(scenario) ? Duration{} : end->at.low - begin->at.low;
  for (auto later = end; later != scenario.faults.end(); ++later)
    later->at.low = later->at.high -= saved;
  scenario.faults.erase(begin, end);
  scenario.duration = std::max(scenario.duration - saved, shortest_duration);
  drop_late_branches(scenario);
  return scenario;
}

}  // namespace faultline::harness
