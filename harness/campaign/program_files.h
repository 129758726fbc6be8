// Reads and writes files on the real machine for the report on a user's program. The code that runs
// inside a simulation may not do that itself.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace faultline::harness {

/// Finds the source lines of a stack trace.
class SourceFinder {
 public:
  /// `directory` is the program's working directory. An empty one is that of this process.
  explicit SourceFinder(const std::string& directory);

  /// `file` is absolute, or relative to the directory or to any folder below it. Returns: its path
  /// for display, and the text of the line. Returns nothing if there is no such file.
  std::optional<std::pair<std::string, std::string>> find(const std::string& file,
                                                          std::uint32_t line);

 private:
  std::string below_some_folder(const std::string& file);

  std::string directory_;
  std::set<std::pair<std::string, std::string>> files_;  // Their names and their paths.
};

/// Adds a line to a file in `folder`, which is created if need be. A failure is ignored.
void append_note(const std::string& folder, const std::string& name, const std::string& line);

}  // namespace faultline::harness
