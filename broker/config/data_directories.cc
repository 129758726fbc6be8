#include "broker/config/data_directories.h"

#include <algorithm>

#include "base/text.h"

namespace faultline {

std::vector<std::string> data_directories(const BrokerConfig& config) {
  std::vector<std::string> paths;
  if (!config.metadata_log_dir.empty()) paths.push_back(config.metadata_log_dir);
  for (const std::string_view path : list_items(config.log_dirs)) {
    if (std::ranges::count(paths, path) == 0) paths.emplace_back(path);
  }
  if (paths.empty()) paths.emplace_back();
  return paths;
}

bool first_directory_takes_logs(const BrokerConfig& config) {
  const std::vector<std::string_view> for_logs = list_items(config.log_dirs);
  return config.metadata_log_dir.empty() || for_logs.empty() ||
         std::ranges::count(for_logs, config.metadata_log_dir) > 0;
}

}  // namespace faultline
