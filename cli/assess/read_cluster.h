// Reads the settings of a running cluster into the same form as the settings from a file.
#pragma once

#include <string>

#include "cli/admin/admin_command.h"
#include "harness/systems/kafka/assess/input/settings_file.h"

namespace faultline::cli {

/// Reads the brokers, the topic, and the real replicas of the internal topics. `topic` may be empty
/// if there is at most one. Suspends. Errors: those of the requests; invalid_argument if the topic
/// is not chosen or does not exist.
client::ClientResult<harness::assess::SettingsFile> read_cluster(const Administration& cluster,
                                                                 std::string topic);

}  // namespace faultline::cli
