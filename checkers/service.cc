#include "checkers/service.h"

#include <algorithm>

#include "base/sort.h"

namespace faultline::checkers {

Latency latency_of(std::vector<Duration> samples) {
  if (samples.empty()) return {};
  sort_range(samples);
  return {samples.size(), samples[nearest_rank(samples.size(), 50)],
          samples[nearest_rank(samples.size(), 99)], samples.back()};
}

void OutageTimer::request(Time at) {
  ++under_way_;
  if (!since_) since_ = at;
}

void OutageTimer::response(Time at, bool success) {
  --under_way_;
  if (!success) return;
  longest_ = longest(at);
  since_ = under_way_ > 0 ? std::optional(at) : std::nullopt;
}

void OutageTimer::forget_failures() {
  if (under_way_ == 0) since_.reset();
}

Duration OutageTimer::longest(Time end) const {
  return since_ ? std::max(longest_, end - *since_) : longest_;
}

}  // namespace faultline::checkers
