#include "harness/campaign/project_files.h"

#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <deque>
#include <fstream>
#include <sstream>

#include "base/sort.h"
#include "base/text.h"
#include "harness/campaign/files.h"

namespace faultline::harness {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t repository_files_max = 50'000;
constexpr std::string_view jvm_build_files =
    "pom.xml build.gradle build.gradle.kts settings.gradle settings.gradle.kts";
constexpr std::string_view other_build_files =
    "package.json go.mod pyproject.toml requirements.txt Cargo.toml";

bool is_one_of(const fs::path& name, std::string_view names) {
  return std::ranges::count(list_items(names, " "), name.string()) > 0;
}

bool has_one_of(const fs::path& folder, std::string_view names) {
  std::error_code ignored;
  return std::ranges::any_of(list_items(names, " "), [&](std::string_view name) {
    return fs::exists(folder / name, ignored);
  });
}

bool lies_in(const fs::path& file, const fs::path& folder) {
  return (file / "").string().starts_with((folder / "").string());
}

// A larger file is data, and no configuration.
bool is_small(const fs::path& file) {
  constexpr std::uintmax_t bytes_max = 64 << 10;
  std::error_code ignored;
  return fs::file_size(file, ignored) <= bytes_max;
}

// A package of Java may have any name.
bool is_foreign_folder(const fs::path& folder) {
  std::error_code ignored;
  const bool is_package = folder.string().find("src/main/") != std::string::npos;
  return folder.filename().string().starts_with('.') || fs::is_symlink(folder, ignored) ||
         is_one_of(folder.filename(), "node_modules __pycache__ site-packages") ||
         (!is_package && is_one_of(folder.filename(), "vendor target build dist")) ||
         has_one_of(folder, "pyvenv.cfg .faultline-files");
}

/// Kotlin and Scala need no folder for a package.
bool declares_package(const fs::path& source, std::string package) {
  std::ranges::replace(package, '/', '.');
  const std::string text = read_if_there(source).value_or("");
  return std::ranges::count(list_items(text, "\n;"), "package " + package) > 0;
}

/// An executable and a class name their sources, and a jar names its classes. A source that the
/// program has read itself was compiled at its start, as by `go run`.
bool has_code_of(const fs::path& build, const fs::path& source) {
  std::error_code ignored;
  if (fs::equivalent(build, source, ignored)) return true;
  const bool is_native = source.extension() == ".go";
  if (!is_native && !is_one_of(build.extension(), ".class .jar .war")) return false;

  std::ifstream file(build, std::ios::binary);
  if (is_native && file.peek() != '\177') return false;  // The first byte of ELF.
  std::ostringstream bytes;
  bytes << file.rdbuf();
  const auto has = [&](const std::string& name) {
    return bytes.view().find(name) != std::string::npos;
  };
  if (is_native) return has("/" + source.filename().string());
  if (build.extension() == ".class") return has(source.filename());
  return has(source.stem().string() + ".class") || has(source.stem().string() + "Kt.class");
}

}  // namespace

std::optional<std::string> read_if_there(const fs::path& path) {
  std::error_code ignored;
  if (!fs::is_regular_file(path, ignored)) return std::nullopt;
  Result<std::string> text = read_whole_input(path);
  return text ? std::optional(*std::move(text)) : std::nullopt;
}

std::vector<fs::path> entries_of(const fs::path& folder) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error))
    entries.push_back(entry->path().lexically_normal());
  sort_range(entries, [](const fs::path& one, const fs::path& other) {
    return ::strverscmp(one.c_str(), other.c_str()) < 0;
  });
  return entries;
}

std::vector<fs::path> repository_files(const fs::path& root) {
  std::vector<fs::path> files;
  for (std::deque<fs::path> folders{root};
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

std::string inherited_variables() {
  std::string lines;
  for (char** entry = environ; *entry != nullptr; ++entry) lines.append("\n").append(*entry);
  return lines;
}

bool is_source_file(const fs::path& file) {
  return is_one_of(file.extension(),
                   ".py .js .mjs .cjs .ts .go .java .kt .scala .cs .rs .rb .php .c .cc .cpp");
}

bool is_configuration_file(const fs::path& file) {
  return (file.filename().string().starts_with(".env") ||
          is_one_of(file.extension(),
                    ".properties .yml .yaml .toml .ini .conf .cfg .env .json .xml")) &&
         is_small(file);
}

bool is_test_file(const fs::path& relative) {
  const std::string stem = relative.stem();
  const auto is_of_tests = [](const fs::path& part) {
    return is_one_of(part, "test tests __tests__ testdata e2e");
  };
  return std::ranges::any_of(relative, is_of_tests) || stem.starts_with("test_") ||
         stem.ends_with("_test") || stem.ends_with(".test") || stem.ends_with(".spec");
}

SourceFinder::SourceFinder(const std::string& directory, const std::vector<std::string>& command) {
  std::error_code ignored;
  directory_ = (fs::current_path(ignored) / directory / "").lexically_normal().parent_path();
  root_ = module_ = directory_;
  for (fs::path folder = directory_; folder.has_relative_path(); folder = folder.parent_path()) {
    if (has_one_of(folder, jvm_build_files)) root_ = folder;
    if (has_one_of(folder, ".git")) break;
  }
  files_ = repository_files(root_);

  for (const std::string& word : command) {
    fs::path named = (directory_ / word).lexically_normal();
    if (!fs::is_regular_file(named, ignored) || word.find("node_modules") != std::string::npos)
      continue;
    while (named != root_ && lies_in(named, root_) && !has_one_of(named, jvm_build_files) &&
           !has_one_of(named, other_build_files))
      named = named.parent_path();
    if (named != root_ && lies_in(named, root_)) module_ = named;
  }
}

SourceFinder::~SourceFinder() = default;

std::vector<FileOfProject> SourceFinder::read_all(const std::set<std::string>& further) const {
  std::set<fs::path> files(files_.begin(), files_.end());
  files.insert(further.begin(), further.end());
  std::vector<FileOfProject> all;
  for (const fs::path& file : files) {
    const bool is_read = further.contains(file) && lies_in(file, root_) && is_small(file) &&
                         !is_one_of(file.extension(), ".log .class .jar .map .md .so");
    if (is_source_file(file) || is_configuration_file(file) || is_read)
      all.push_back({file, shown(file), read_if_there(file).value_or(""), is_source_file(file),
                     is_test_file(shown(file)), is_in_module(file)});
  }
  return all;
}

bool SourceFinder::is_in_module(const fs::path& file) const {
  return lies_in(file, module_) || file.parent_path() == directory_;
}

std::string SourceFinder::shown(const fs::path& file) const {
  return lies_in(file, root_) ? file.lexically_relative(directory_) : file;
}

std::optional<std::pair<std::string, std::string>> SourceFinder::find(const std::string& file,
                                                                      std::uint32_t line) const {
  std::error_code ignored;
  fs::path path = (directory_ / file).lexically_normal();
  if (!is_regular_file(path, ignored) && !file.starts_with('/')) path = in_some_module(file);
  if (!is_regular_file(path, ignored)) return std::nullopt;

  std::ifstream source(path);
  std::string text;
  for (std::uint32_t number = 0; number < line && std::getline(source, text); ++number) continue;
  if (!source) return std::nullopt;
  return std::pair(shown(path), text);
}

bool SourceFinder::is_built_after(const std::string& source,
                                  const std::vector<std::string>& builds) const {
  std::error_code ignored;
  const auto changed = fs::last_write_time(directory_ / source, ignored);
  return std::ranges::any_of(builds, [&](const std::string& build) {
    return fs::is_regular_file(directory_ / build, ignored) &&
           fs::last_write_time(directory_ / build, ignored) >= changed &&
           has_code_of(directory_ / build, directory_ / source);
  });
}

// The JVM knows a file only by its package, which lies below a folder such as src/main/java.
fs::path SourceFinder::in_some_module(const fs::path& file) const {
  std::vector<fs::path> found;
  const std::string name = "/" + file.filename().string();
  std::ranges::copy_if(files_, std::back_inserter(found), [&](const fs::path& one) {
    return one.native().ends_with(name) && (one.native().ends_with("/" + file.string()) ||
                                            declares_package(one, file.parent_path()));
  });
  if (found.size() > 1)
    std::erase_if(found, [this](const fs::path& one) { return is_test_file(shown(one)); });
  if (found.size() > 1)
    std::erase_if(found, [this](const fs::path& one) { return !is_in_module(one); });
  return found.size() == 1 ? found.front() : fs::path();
}

}  // namespace faultline::harness
