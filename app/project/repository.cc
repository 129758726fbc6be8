#include "app/project/repository.h"

#include <re2/re2.h>

#include <algorithm>

namespace faultline::harness {

namespace fs = std::filesystem;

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

std::vector<fs::path> folders_above() {
  std::error_code ignored;
  std::vector<fs::path> folders;
  fs::path folder = ".";
  for (fs::path own = fs::current_path(ignored); !fs::exists(folder / ".git", ignored);
       own = own.parent_path()) {
    if (!own.has_relative_path()) return {};
    folders.push_back(folder = (folder / "..").lexically_normal());
  }
  return folders;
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
    // Prisma has a folder for each migration.
    if (file.filename() == "migration.sql" && file.parent_path().has_parent_path()) {
      std::vector<fs::path> all;
      for (const fs::path& folder : entries_of(file.parent_path().parent_path()))
        std::ranges::move(sql_files_at(folder / file.filename()), std::back_inserter(all));
      return all;
    }
    const bool is_migration = RE2::PartialMatch(file.filename().string(), R"(^V?\d)");
    return is_migration ? sql_files_at(file.has_parent_path() ? file.parent_path() : ".")
                        : std::vector{file};
  }
  return {};
}

}  // namespace faultline::harness
