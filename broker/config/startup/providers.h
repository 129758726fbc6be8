// config.providers (KIP-421): a value such as ${env:NAME} or ${file:PATH:KEY} is read from the
// machine. Only the settings of the start are resolved. A request never gets here, because a client
// could otherwise read the broker's files (CVE-2024-31141).
#pragma once

#include <string>
#include <vector>

#include "broker/config/startup/setting_list.h"

namespace faultline::startup {

/// Replaces the placeholders, and removes the providers' own keys. Kafka keeps a placeholder that
/// its provider cannot resolve, which could then serve as a password. Here that setting is removed.
/// Returns: an error message for each such setting.
std::vector<std::string> resolve_providers(SettingList& settings, const Machine& machine,
                                           std::vector<std::string>& warnings);

}  // namespace faultline::startup
