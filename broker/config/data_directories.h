// The data directories that are configured in log.dirs and metadata.log.dir.
#pragma once

#include <string>
#include <vector>

#include "broker/config/broker_config.h"

namespace faultline {

/// Returns at least one path. The first directory holds the metadata: it is metadata.log.dir, or
/// else the first of log.dirs.
std::vector<std::string> data_directories(const BrokerConfig& config);

/// Returns whether the first directory also holds partition logs. It does not if both settings are
/// given and metadata.log.dir is not among log.dirs.
bool first_directory_takes_logs(const BrokerConfig& config);

}  // namespace faultline
