#include "harness/shrink/walk.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/shrink/times.h"

namespace faultline::harness {
namespace {

// Shifts `time` by a random amount. Each order of magnitude of the shift is equally likely.
Duration nudged(Duration time, Duration scale, RandomStream& random) {
  const Duration reach = scale / (std::int64_t{1} << random.between(1, 6));
  return std::chrono::abs(
      time + std::chrono::round<std::chrono::milliseconds>(random.between(-reach, reach)));
}

void move_fault(harness::Scenario& scenario, std::size_t index, RandomStream& random) {
  harness::FaultSpec fault = std::move(scenario.faults[index]);
  scenario.faults.erase(scenario.faults.begin() + static_cast<std::ptrdiff_t>(index));
  fault.at.low = fault.at.high =
      std::min(nudged(fault.at.low, scenario.duration, random), scenario.duration);
  const auto later = std::ranges::find_if(
      scenario.faults, [&](const auto& other) { return other.at.low > fault.at.low; });
  scenario.faults.insert(later, std::move(fault));
}

// Changes the pause before a random fault, or before the end of the workload.
void change_pause(harness::Scenario& scenario, Duration longest_duration, RandomStream& random) {
  std::vector<Duration> times = times_of(scenario);
  Duration& pause = times[random.below(scenario.faults.size() + 1)];
  pause = std::min(nudged(pause, scenario.duration, random),
                   pause + longest_duration - scenario.duration);
  scenario = with_times(std::move(scenario), times);
}

void exchange_fault(harness::FaultSpec& fault, std::vector<harness::FaultSpec> others,
                    RandomStream& random) {
  std::erase_if(others, [&](const harness::FaultSpec& other) { return other.kind != fault.kind; });
  harness::FaultSpec other = others[random.below(others.size())];
  other.at = fault.at;
  other.id = fault.id;
  fault = std::move(other);
}

void drop_fault(harness::Scenario& scenario, RandomStream& random) {
  const std::size_t index = random.below(scenario.faults.size());
  if (index + 1 < scenario.faults.size() && random.chance({1, 2})) {
    scenario = without_stretch(std::move(scenario), index, 1);
  } else {
    scenario.faults.erase(scenario.faults.begin() + static_cast<std::ptrdiff_t>(index));
  }
}

}  // namespace

harness::Scenario wandered(harness::Scenario scenario, const harness::Scenario& first,
                           RandomStream& random) {
  for (std::int64_t changes = random.between(1, 3); changes > 0; --changes) {
    const std::size_t index = random.below(scenario.faults.size());
    switch (random.below(3)) {
      case 0: move_fault(scenario, index, random); break;
      case 1: change_pause(scenario, first.duration, random); break;
      default: exchange_fault(scenario.faults[index], first.faults, random);
    }
  }
  while (scenario.faults.size() > 1 && random.chance({2, 5})) drop_fault(scenario, random);
  return scenario;
}

}  // namespace faultline::harness
