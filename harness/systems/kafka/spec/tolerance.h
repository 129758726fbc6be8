// Decides which anomalies are counted without failing the run. These are the anomalies that the
// scenario tolerates or that break no guarantee of the broker.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// The result omits `duplicate`, which depends on the producer.
std::vector<std::string> tolerated(const Scenario& scenario);

bool tolerates(const Scenario& scenario, std::string_view anomaly);
/// Returns whether `checks.forbid` lists the anomaly.
bool forbids(const Scenario& scenario, std::string_view anomaly);

}  // namespace faultline::harness
