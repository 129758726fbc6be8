// Reads the user's project on the real machine, for `init` and for the lines of a failure. The code
// that runs inside a simulation may not do that itself.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace faultline::harness {

/// Returns nothing if there is no such regular file, or if it has more than 16 MiB.
std::optional<std::string> read_if_there(const std::filesystem::path& path);

/// Returns what a folder has, with the numbers in the names in order.
std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder);

/// Returns the files below a folder, with the shallowest first. It leaves out hidden folders,
/// dependencies and the results of builds. A very large folder is listed only in part.
std::vector<std::filesystem::path> repository_files(const std::filesystem::path& root = ".");

/// Returns a line NAME=VALUE for each variable of this process, which the program inherits.
std::string inherited_variables();

// These go by the conventions of build tools.
bool is_source_file(const std::filesystem::path& file);
bool is_configuration_file(const std::filesystem::path& file);
bool is_test_file(const std::filesystem::path& relative);

struct FileOfProject {
  std::string absolute;
  std::string shown;
  std::string text;
  bool is_source = false;
  bool is_test = false;
  bool is_in_module = false;  // Or directly in the working directory.
};

/// Finds the source lines of a program. A repository may have several programs. So the *module* of
/// this one is the nearest folder with a build file above what its command names.
class SourceFinder {
 public:
  /// `directory` is the program's working directory. An empty one is that of this process.
  SourceFinder(const std::string& directory, const std::vector<std::string>& command);
  ~SourceFinder();  // It is not inline, because the symbol audit allows its callers no path.

  /// `file` is absolute, or relative to the directory or to any folder of the project. Returns: its
  /// path for display, and the text of the line. Returns nothing unless there is just one such
  /// file, and it has that line.
  std::optional<std::pair<std::string, std::string>> find(const std::string& file,
                                                          std::uint32_t line) const;

  /// Returns whether one of `builds` exists that is not older than `source`. The paths are
  /// absolute, or relative to the directory.
  bool is_built_after(const std::string& source, const std::vector<std::string>& builds) const;

  /// Reads the sources and the configuration below the directory, in the other modules of its Maven
  /// or Gradle build, and among `further` files.
  std::vector<FileOfProject> read_all(const std::set<std::string>& further) const;

 private:
  bool is_in_module(const std::filesystem::path& file) const;
  std::string shown(const std::filesystem::path& file) const;
  std::filesystem::path in_some_module(const std::filesystem::path& file) const;

  std::filesystem::path directory_;
  std::filesystem::path root_;
  std::filesystem::path module_;
  std::vector<std::filesystem::path> files_;
};

}  // namespace faultline::harness
