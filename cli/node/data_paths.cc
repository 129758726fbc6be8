#include "cli/node/data_paths.h"

#include <filesystem>

#include "base/text.h"

namespace faultline::cli {

Result<std::string> absolute_paths(const std::string& list) {
  std::string paths;
  for (const std::string_view item : list_items(list)) {
    std::error_code failure;
    const std::filesystem::path path = std::filesystem::absolute(item, failure);
    if (failure)
      return Error(Errc::invalid_argument,
                   "data directory '" + std::string(item) + "': " + failure.message());
    paths +=
        (paths.empty() ? "" : ",") + (path.has_filename() ? path : path.parent_path()).string();
  }
  return paths;
}

std::vector<FurtherDisk> open_further_disks(RealWorld& world,
                                            const std::vector<std::string>& paths) {
  std::vector<FurtherDisk> disks;
  for (std::size_t i = 1; i < paths.size(); ++i)
    disks.push_back({paths[i], world.open_disk(paths[i])});
  return disks;
}

}  // namespace faultline::cli
