// Which anomalies a scenario counts without failing: those that it tolerates, and those that break no promise of the broker.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// The result omits `duplicate`, which depends on the producer.
std::vector<std::string> tolerated(const Scenario& scenario);

bool tolerates(const Scenario& scenario, std::string_view anomaly);

}  // namespace faultline::harness
