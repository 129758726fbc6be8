// Reads the user's project on the real machine, for `init` and for the lines of a failure. The code
// that runs inside a simulation may not do that itself.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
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

// These go by the conventions of build tools.
bool is_source_file(const std::filesystem::path& file);
bool is_configuration_file(const std::filesystem::path& file);
bool is_test_file(const std::filesystem::path& relative);

/// Finds the source lines of a program. A repository may have several programs. So the *module* of
/// this one is the nearest folder with a build file above what its command names.
class SourceFinder {
 public:
  /// `directory` is the program's working directory. An empty one is that of this process.
  SourceFinder(const std::string& directory, const std::vector<std::string>& command);

  /// `file` is absolute, or relative to the directory or to any folder of the project. Returns: its
  /// path for display, and the text of the line. Returns nothing unless there is just one such
  /// file.
  std::optional<std::pair<std::string, std::string>> find(const std::string& file,
                                                          std::uint32_t line) const;

  /// Those below the directory, and those of the other modules of its Maven or Gradle build.
  const std::vector<std::filesystem::path>& files() const { return files_; }
  /// The files directly in the working directory count too.
  bool is_in_module(const std::filesystem::path& file) const;
  std::string shown(const std::filesystem::path& file) const;

 private:
  std::filesystem::path in_some_module(const std::filesystem::path& file) const;

  std::filesystem::path directory_;
  std::filesystem::path root_;
  std::filesystem::path module_;
  std::vector<std::filesystem::path> files_;
};

}  // namespace faultline::harness
