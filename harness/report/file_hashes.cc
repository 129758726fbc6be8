#include "harness/report/file_hashes.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "base/random.h"

namespace faultline::harness {
namespace {

// A report may come from anybody, so this reads only regular files.
std::string hash_of_file(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return {};
  std::ifstream file(path, std::ios::binary);
  std::string piece(1 << 20, '\0');
  std::uint64_t hash = 0;
  while (file.read(piece.data(), std::ssize(piece)), file.gcount() > 0)
    hash = hash_text({piece.data(), static_cast<std::size_t>(file.gcount())}, hash);
  return fmt::format("{:016x}", hash);
}

bool is_of_machine(const std::string& path) {
  constexpr std::string_view folders[] = {"/dev/", "/etc/", "/proc/", "/sys/"};
  return std::ranges::any_of(folders, [&](std::string_view one) { return path.starts_with(one); });
}

}  // namespace

reports::ReadFiles hash_files(const std::set<std::string>& paths) {
  std::error_code ignored;
  reports::ReadFiles files{std::filesystem::current_path(ignored), {}};
  for (const std::string& path : paths) {
    if (is_of_machine(path)) continue;
    if (std::string hash = hash_of_file(path); !hash.empty())
      files.hashes.emplace_back(path, std::move(hash));
  }
  return files;
}

std::vector<std::string> changed_files(const reports::ReadFiles& recorded) {
  std::error_code ignored;
  const bool has_moved = !std::filesystem::is_directory(recorded.directory, ignored);
  std::vector<std::string> changed;
  for (auto [path, hash] : recorded.hashes) {
    if (has_moved && path.starts_with(recorded.directory + "/"))
      path.erase(0, recorded.directory.size() + 1);
    if (is_of_machine(std::filesystem::weakly_canonical(path, ignored))) continue;
    const std::string now = hash_of_file(path);
    if (now != hash) changed.push_back(now.empty() ? path + " (missing)" : path);
  }
  return changed;
}

}  // namespace faultline::harness
