#include "sim/disk/file_loss.h"

#include <algorithm>

#include "base/sort.h"
#include "sim/disk/names.h"

namespace faultline::sim {
namespace {

void add_listed_files(const Inode& directory, const std::string& prefix, FileListing& files) {
  for (const auto& [name, inode] : directory.entries) {
    if (inode->is_directory) {
      add_listed_files(*inode, prefix + name + "/", files);
    } else {
      files[prefix + name] = {inode->id, inode->cache.size()};
    }
  }
}

}  // namespace

FileListing list_files(const Inode& directory) {
  FileListing files;
  add_listed_files(directory, "", files);
  return files;
}

std::vector<FileLoss> file_losses(const FileListing& before, const FileListing& after,
                                  const std::vector<std::uint64_t>& changed) {
  using enum FileLoss::Kind;
  std::vector<FileLoss> losses;
  for (const auto& [path, file] : before) {
    if (!after.contains(path)) losses.push_back({name, path, file.bytes, 0});
  }
  for (const auto& [path, file] : after) {
    const auto was = before.find(path);
    const std::uint64_t bytes = was == before.end() ? 0 : was->second.bytes;
    if (was == before.end() || was->second.inode != file.inode) {
      losses.push_back({renewal, path, bytes, file.bytes});
    } else if (std::ranges::contains(changed, file.inode)) {
      losses.push_back({file.bytes < bytes ? end : writes, path, bytes, file.bytes});
    }
  }
  stable_sort_by(losses, [](const FileLoss& loss) { return loss.kind; });
  return losses;
}

}  // namespace faultline::sim
