// Builds the fault-free scenario for a Setup: the cluster, one topic, a producer, and a group of
// two consumers.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/broker/assess/setup.h"
#include "reports/row.h"

namespace faultline::harness::assess {

inline const std::string topic_name = "orders";
inline const std::string group_name = "app";

/// A larger cluster or topic is simulated with this many brokers or partitions. More would cost
/// time and show nothing new.
inline constexpr std::int64_t most_simulated = 12;

/// Errors: invalid_argument, if the settings contradict each other, so that Kafka or its clients
/// would refuse them too.
Result<Scenario> model_of(const Setup& setup);

/// Describes the model's effective settings, whether stated or not. Requires: `model` was built
/// from `setup`.
std::vector<reports::Row> model_rows(const Setup& setup, const Scenario& model);

/// Returns a phrase for each assumption that affects the result but is not given by any setting.
std::vector<std::string> assumptions_of(const Setup& setup);

}  // namespace faultline::harness::assess
