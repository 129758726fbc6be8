// A broker succeeds in deleting a key that is not set, as Apache Kafka does. An operator who has
// misspelt the key would believe that the setting is gone, so the commands check the name first.
#pragma once

#include <vector>

#include "cli/admin/admin_command.h"

namespace faultline::cli {

/// Checks that a topic or a group has each key that `changes` removes. Suspends.
/// Errors: invalid_argument; those of DescribeConfigs.
client::ClientResult<> check_removed_settings(const Administration& cluster,
                                              const client::ConfigResource& resource,
                                              const std::vector<client::ConfigChange>& changes);

}  // namespace faultline::cli
