// Validates the settings of a scenario's servers and topics, and finds the values that contradict
// each other. Each such message names both keys.
#pragma once

#include "harness/scenario/scenario.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {

/// `shape_is_known` says whether the numbers of brokers and voters could be read.
void check_settings(const KafkaSystem& system, const Scenario& scenario, bool shape_is_known,
                    Problems& problems);

/// Validates the `config` of the alter_config action at `path`.
void check_new_settings(const Scenario& scenario, const std::string& path,
                        const TimedAction& action, Problems& problems);

}  // namespace faultline::harness
