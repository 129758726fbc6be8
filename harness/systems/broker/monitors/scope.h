// Selects how much the monitors of the simulated brokers check when they look at the cluster.
#pragma once

#include <cstdint>

namespace faultline::harness {

/// Both scopes give the same findings at the same times.
enum class MonitorScope : std::uint8_t {
  changes,     // A rule is applied again only if its input has changed, or if it was broken.
  everything,  // Nothing counts as unchanged. Tests compare the other scope with this slow one.
};

}  // namespace faultline::harness
