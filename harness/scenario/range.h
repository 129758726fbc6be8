// A Range is a scenario value that may differ from seed to seed.
#pragma once

namespace faultline::harness {

/// The inclusive range from `low` to `high`. The two are equal for a single value.
template <class T>
struct Range {
  T low{};
  T high{};

  bool operator==(const Range&) const = default;
};

}  // namespace faultline::harness
