// A Range is a scenario value that may differ from seed to seed.
#pragma once

namespace faultline::harness {

/// From `low` to `high`, both included; a single value has both equal.
template <class T>
struct Range {
  T low{};
  T high{};

  bool operator==(const Range&) const = default;
};

}  // namespace faultline::harness
