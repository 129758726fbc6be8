#include "harness/campaign/program_files.h"

#include <filesystem>
#include <fstream>

namespace faultline::harness {

SourceFinder::SourceFinder(const std::string& directory) {
  std::error_code ignored;
  directory_ = (std::filesystem::current_path(ignored) / directory / "").lexically_normal();
}

std::optional<std::pair<std::string, std::string>> SourceFinder::find(const std::string& file,
                                                                      std::uint32_t line) {
  std::error_code ignored;
  std::filesystem::path path = (std::filesystem::path(directory_) / file).lexically_normal();
  if (!is_regular_file(path, ignored) && !file.starts_with('/')) path = below_some_folder(file);
  if (!is_regular_file(path, ignored)) return std::nullopt;

  std::ifstream source(path);
  std::string text;
  for (std::uint32_t number = 0; number < line && std::getline(source, text); ++number) continue;
  const std::string relative = path.lexically_relative(directory_);
  return std::pair(relative.starts_with("..") ? path.string() : relative, text);
}

// The JVM knows a file only by its package, which lies below a folder such as src/main/java.
std::string SourceFinder::below_some_folder(const std::string& file) {
  constexpr std::size_t searched_max = 100'000;
  if (files_.empty()) {
    std::error_code ignored;
    std::filesystem::recursive_directory_iterator entry(
        directory_, std::filesystem::directory_options::skip_permission_denied, ignored);
    for (; entry != end(entry) && files_.size() < searched_max; entry.increment(ignored)) {
      const std::string name = entry->path().filename();
      if (name.starts_with('.')) entry.disable_recursion_pending();
      files_.emplace(name, entry->path());
    }
  }

  const std::string name = std::filesystem::path(file).filename();
  for (auto one = files_.lower_bound({name, ""}); one != files_.end() && one->first == name;
       ++one) {
    if (one->second.ends_with("/" + file)) return one->second;
  }
  return {};
}

void append_note(const std::string& folder, const std::string& name, const std::string& line) {
  std::error_code ignored;
  std::filesystem::create_directories(folder, ignored);
  std::ofstream(folder + "/" + name, std::ios::app) << line << '\n';
}

}  // namespace faultline::harness
