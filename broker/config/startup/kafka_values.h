// Kafka accepts some values that this broker refuses. In a container they are replaced by the
// nearest value with the same effect, because the user's file should work as it is.
#pragma once

#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/config/startup/setting_list.h"

namespace faultline::startup {

/// Adapts the spelling and the range of one value.
void adapt_value(Setting& setting, std::vector<std::string>& warnings);

/// Adapts the values of `config` to each other, after `settings` were applied to it.
void adapt_limits(const SettingList& settings, BrokerConfig& config);

}  // namespace faultline::startup
