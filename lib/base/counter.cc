#include "base/counter.h"

#include <algorithm>
#include <utility>

#include "base/random.h"

namespace faultline {
namespace {

constinit thread_local CountersNearLimits* youngest_counters = nullptr;

}  // namespace

CountersNearLimits::CountersNearLimits(std::uint64_t seed, OnFirstUse on_first_use)
    : seed_(seed),
      on_first_use_(std::move(on_first_use)),
      older_(std::exchange(youngest_counters, this)) {}

CountersNearLimits::~CountersNearLimits() { youngest_counters = older_; }

std::int64_t CountersNearLimits::first_value(const Counter& counter, std::int64_t usual) {
  if (youngest_counters == nullptr) return usual;
  CountersNearLimits& counters = *youngest_counters;
  RandomStream random = RandomSource(counters.seed_).child("counters").stream(counter.name);
  if (!random.chance({1, 8})) return usual;

  const std::int64_t value = counter.limit - random.between(0, counter.steps_max);
  if (std::ranges::count(counters.used_, &counter) == 0) {
    counters.used_.push_back(&counter);
    counters.on_first_use_(counter, value);
  }
  return value;
}

}  // namespace faultline
