#include "sim/process/container/foreign_files.h"

#include <fcntl.h>

#include <deque>
#include <filesystem>
#include <map>
#include <ranges>
#include <set>

namespace faultline::sim::process {
namespace {

// The search is breadth first, so a deep folder of libraries does not use up the limits.
std::vector<std::string> find_foreign_files(const std::filesystem::path& top) {
  std::size_t entries_left = 20'000;
  off_t bytes_left = 64 << 20;
  std::set<std::string> paths;
  std::error_code ignored;
  for (std::deque<std::filesystem::path> open{""}; !open.empty(); open.pop_front()) {
    const std::set<std::filesystem::path> entries(
        std::filesystem::directory_iterator(top / open.front(), ignored), {});
    for (const std::filesystem::path& entry : entries) {
      if (entries_left-- == 0) return {paths.begin(), paths.end()};
      struct stat status{};
      ::lstat(entry.c_str(), &status);
      if (status.st_uid != ::geteuid()) continue;

      std::filesystem::path path = open.front() / entry.filename();
      if (S_ISDIR(status.st_mode)) open.push_back(path);
      const bool fits = S_ISREG(status.st_mode) && status.st_size <= bytes_left;
      if (status.st_gid == ::getegid() || !(fits || S_ISDIR(status.st_mode))) continue;
      if (fits) bytes_left -= status.st_size;
      for (; !path.empty(); path = path.parent_path()) paths.insert(path);
    }
  }
  return {paths.begin(), paths.end()};
}

}  // namespace

const std::vector<std::string>& foreign_files_in(const std::string& directory) {
  static std::map<std::string, std::vector<std::string>> known;
  const auto [found, is_new] = known.try_emplace(directory);
  if (is_new && ::geteuid() != 0) found->second = find_foreign_files(directory);
  return found->second;
}

void copy_foreign_files(const std::vector<std::string>& paths, const Descriptor& from,
                        const std::string& to) {
  std::error_code ignored;
  for (const std::string& path : paths) {
    if (std::filesystem::is_directory(from.link() + "/" + path, ignored)) {
      std::filesystem::create_directory(to + "/" + path, ignored);
    } else {
      std::filesystem::copy_file(from.link() + "/" + path, to + "/" + path, ignored);
    }
  }

  for (const std::string& path : paths | std::views::reverse) {
    struct stat status{};
    if (::fstatat(from.number(), path.c_str(), &status, 0) != 0) continue;
    const timespec times[] = {status.st_mtim, status.st_mtim};
    ::utimensat(AT_FDCWD, (to + "/" + path).c_str(), times, 0);
    ::chmod((to + "/" + path).c_str(), status.st_mode);
  }
}

}  // namespace faultline::sim::process
