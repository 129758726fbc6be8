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

bool is_cordoned(std::string_view cordoned, std::string_view directory) {
  return cordoned == "*" || std::ranges::count(list_items(cordoned), directory) > 0;
}

bool are_all_cordoned(std::string_view cordoned, std::string_view log_dirs) {
  if (cordoned.empty()) return false;
  return std::ranges::all_of(list_items(log_dirs),
                             [&](std::string_view path) { return is_cordoned(cordoned, path); });
}

Result<> check_cordoned(std::string_view cordoned, std::string_view log_dirs) {
  if (cordoned == "*") return {};
  for (const std::string_view path : list_items(cordoned)) {
    if (std::ranges::count(list_items(log_dirs), path) > 0) continue;
    return Error(Errc::invalid_argument, "cordoned.log.dirs: expected * or paths from " +
                                             std::string(log_dirs) + ", got '" + std::string(path) +
                                             "'");
  }
  return {};
}

}  // namespace faultline
