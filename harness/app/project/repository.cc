#include "harness/app/project/repository.h"

#include <re2/re2.h>

#include <algorithm>
#include <cstring>
#include <deque>

#include "harness/campaign/files.h"

namespace faultline::harness {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t repository_files_max = 50'000;

std::vector<fs::path> entries_of(const fs::path& folder) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error))
    entries.push_back(entry->path().lexically_normal());
  std::ranges::sort(entries, [](const fs::path& one, const fs::path& other) {
    return ::strverscmp(one.c_str(), other.c_str()) < 0;
  });
  return entries;
}

bool is_foreign_folder(const fs::path& folder) {
  static const RE2 names(R"(\..*|node_modules|vendor|target|build|dist|__pycache__|site-packages)");
  std::error_code ignored;
  return RE2::FullMatch(folder.filename().string(), names) || fs::is_symlink(folder, ignored) ||
         fs::exists(folder / "pyvenv.cfg", ignored) ||
         fs::exists(folder / ".faultline-files", ignored);
}

}  // namespace

std::optional<std::string> read_if_there(const fs::path& path) {
  std::error_code ignored;
  if (!fs::is_regular_file(path, ignored)) return std::nullopt;
  Result<std::string> text = read_whole_input(path);
  return text ? std::optional(*std::move(text)) : std::nullopt;
}

std::vector<fs::path> repository_files() {
  std::vector<fs::path> files;
  for (std::deque<fs::path> folders{"."};
       !folders.empty() && files.size() + folders.size() < repository_files_max;
       folders.pop_front()) {
    for (const fs::path& entry : entries_of(folders.front())) {
      std::error_code ignored;
      if (!fs::is_directory(entry, ignored)) {
        files.push_back(entry);
      } else if (!is_foreign_folder(entry)) {
        folders.push_back(entry);
      }
    }
  }
  return files;
}

std::vector<fs::path> sql_files_at(const fs::path& path) {
  std::error_code ignored;
  std::vector<fs::path> files =
      fs::is_directory(path, ignored) ? entries_of(path) : std::vector{path};
  // The set-up would run a path with a blank in it as a statement.
  std::erase_if(files, [&](const fs::path& file) {
    return file.extension() != ".sql" || RE2::PartialMatch(file.string(), R"(\s)") ||
           file.string().ends_with(".down.sql") || !fs::exists(file, ignored);
  });
  return files;
}

std::vector<fs::path> files_that_create(const std::string& table,
                                        const std::vector<fs::path>& files) {
  const RE2 creation(R"((?i)create\s+table\s+(if\s+not\s+exists\s+)?([\w"`]+\.)?["`]?)" +
                         RE2::QuoteMeta(table.substr(table.rfind('.') + 1)) + R"(["`\s(])",
                     RE2::Latin1);
  for (const fs::path& file : files) {
    if (sql_files_at(file).empty() ||
        !RE2::PartialMatch(read_if_there(file).value_or(""), creation))
      continue;
    const bool is_migration = RE2::PartialMatch(file.filename().string(), R"(^V?\d)");
    return is_migration ? sql_files_at(file.has_parent_path() ? file.parent_path() : ".")
                        : std::vector{file};
  }
  return {};
}

}  // namespace faultline::harness
