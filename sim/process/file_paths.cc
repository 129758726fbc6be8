#include "sim/process/file_paths.h"

#include <filesystem>

namespace faultline::sim::process {

FilePaths::FilePaths(const std::string& directory) {
  std::error_code ignored;
  directory_ = std::filesystem::canonical(directory.empty() ? "." : directory, ignored) / "";
}

std::string FilePaths::operator()(const std::string& absolute) const {
  const std::string path = std::filesystem::path(absolute).lexically_normal();
  return path.starts_with(directory_) ? path.substr(directory_.size()) : path;
}

}  // namespace faultline::sim::process
