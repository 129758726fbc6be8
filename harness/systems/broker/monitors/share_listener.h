// ShareListener tells a test what the simulated brokers decide about the locks of share groups.
// No response has that: a member is told neither why its lock has ended, nor that a record has run
// out of attempts.
#pragma once

#include <cstdint>
#include <functional>

namespace faultline::share {
struct Observation;
}

namespace faultline::harness {

/// Neither function may suspend.
struct ShareListener {
  std::function<void(std::int32_t broker, const share::Observation& seen)> decided =
      [](std::int32_t, const share::Observation&) {};
  /// The broker's process has ended, and all its locks with it.
  std::function<void(std::int32_t broker)> ended = [](std::int32_t) {};
};

}  // namespace faultline::harness
