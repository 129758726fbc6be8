// Reads the settings of a running cluster into the same form as the settings from a file.
#pragma once

#include <string>

#include "cli/admin/admin_command.h"
#include "harness/systems/broker/assess/input/settings_file.h"

namespace faultline::cli {

/// Reads the settings of the brokers and of `topic`, and the actual replica counts of the internal
/// topics. `topic` may be empty if the cluster has at most one user topic. Suspends.
/// Errors: any request error; invalid_argument if the topic is ambiguous or does not exist.
client::ClientResult<harness::assess::SettingsFile> read_cluster(const Administration& cluster,
                                                                 std::string topic);

}  // namespace faultline::cli
