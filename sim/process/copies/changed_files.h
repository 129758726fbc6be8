// ChangedFiles holds the present state of each path that the programs of a container have changed.
// Two containers with the same options and equal ChangedFiles look the same to a program.
#pragma once

#include <map>
#include <string>

#include "sim/process/container/container.h"

namespace faultline::sim::process {

class ChangedFiles {
 public:
  /// Errors: unsupported, with the reason as a clause about the program.
  static Result<ChangedFiles> of(const Container& container);
  /// Gives the container's files this state. Errors: as of().
  Result<> apply_to(Container& container) const;

  bool is_empty() const { return files_.empty(); }
  std::size_t bytes() const { return bytes_; }
  std::uint64_t hash() const;

 private:
  struct File {
    mode_t mode = 0;  // 0 if there is no such file.
    std::int64_t modified_ns = 0;
    std::string content{};  // For a symbolic link, its target.

    bool operator==(const File&) const = default;
  };

  static Result<File> read(const Container& container, const std::string& path);

  std::map<std::string, File> files_;  // A directory comes before its files.
  std::size_t bytes_ = 0;
};

}  // namespace faultline::sim::process
