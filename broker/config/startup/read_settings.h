// Makes the configuration of a node from its file, its variables and its command line, of which
// the later ones win. docs/guides/servers/containers.md has the rules for users.
#pragma once

#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/config/startup/setting_list.h"

namespace faultline::startup {

struct Sources {
  SettingList file;
  std::vector<Setting> options;  // Their origins begin with "--".
  bool in_container = false;
  std::string host_name = "localhost";
  Machine machine;
};

/// The result is not validated yet. Errors: invalid_argument, with a line for each wrong setting.
Result<BrokerConfig> read_settings(Sources sources);

/// Sets each of `settings`. Errors: invalid_argument, with `errors` and a line for each wrong
/// setting.
Result<> apply_settings(BrokerConfig& config, const std::vector<Setting>& settings,
                        std::vector<std::string> errors = {});

/// Returns why `config` is not valid, in words that depend on no value of `config.provided_keys`.
/// Requires: config.check_values() fails.
Error error_without_provided_values(const BrokerConfig& config);

}  // namespace faultline::startup
