// The key stores, passwords and users of a container. Kafka's images take them from mounted files
// and from variables that are no settings. No message quotes a variable that may hold a password.
#pragma once

#include "broker/config/broker_config.h"
#include "broker/config/startup/setting_list.h"

namespace faultline::startup {

/// Adds the TLS and SASL settings that the listeners need, and sets `config.first_passwords`.
/// Requires: complete_addresses() was called. Errors: invalid_argument.
Result<> add_credentials(SettingList& settings, const Machine& machine, BrokerConfig& config);

}  // namespace faultline::startup
