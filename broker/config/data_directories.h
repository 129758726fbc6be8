// The data directories that are configured in log.dirs and metadata.log.dir.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/config/broker_config.h"

namespace faultline {

/// Returns at least one path. The first directory holds the metadata: it is metadata.log.dir, or
/// else the first of log.dirs.
std::vector<std::string> data_directories(const BrokerConfig& config);

/// Returns whether the first directory also holds partition logs. It does not if both settings are
/// given and metadata.log.dir is not among log.dirs.
bool first_directory_takes_logs(const BrokerConfig& config);

// In these functions, `cordoned` is a value of cordoned.log.dirs, and `log_dirs` of log.dirs.

bool is_cordoned(std::string_view cordoned, std::string_view directory);
/// Returns whether no directory is left for new replicas.
bool are_all_cordoned(std::string_view cordoned, std::string_view log_dirs);
/// Errors: invalid_argument, unless `cordoned` is "*" or lists only paths from `log_dirs`.
Result<> check_cordoned(std::string_view cordoned, std::string_view log_dirs);

}  // namespace faultline
