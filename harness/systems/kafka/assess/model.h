// From a Setup to the scenario without faults: the cluster, one topic, a producer, and a group of two consumers.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/kafka/assess/setup.h"
#include "reports/row.h"

namespace faultline::harness::assess {

inline const std::string topic_name = "orders";
inline const std::string group_name = "app";

/// A larger cluster or topic is simulated with so many brokers or partitions. More would cost time and show nothing new.
inline constexpr std::int64_t most_simulated = 12;

/// Errors: invalid_argument, if the settings contradict each other, so that Kafka or its clients would refuse them too.
Result<Scenario> model_of(const Setup& setup);

/// What is in force in the model, stated or not. Requires: `model` is that of `setup`.
std::vector<reports::Row> model_rows(const Setup& setup, const Scenario& model);

/// What no setting says and the result depends on, as a phrase for each.
std::vector<std::string> assumptions_of(const Setup& setup);

}  // namespace faultline::harness::assess
