// A FileWatcher sees each change that a supervised program makes to its files, and can hold the
// program before and after it. So a kill can come between any two of them.
//
// It sees neither writes through a mapping nor the start of a program, which may be a copy.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "base/time.h"

namespace faultline::sim::process {

struct FileChange {
  enum class Kind : std::uint8_t { remove, rename, truncate, write, create, sync };

  Kind kind;
  std::string path;        // It is absolute. For a rename or a link, it is the new name.
  std::string bytes{};     // The beginning of what is written.
  std::uint64_t size = 0;  // The bytes that a write has, or that a truncation leaves.
  /// The write begins before the end of the file, or names its position in a file that is also open
  /// for reading. A database does that, and a logger does not.
  bool is_in_place = false;
};

/// No thread of the program runs while one of these functions suspends. An error ends the program.
class FileWatcher {
 public:
  virtual ~FileWatcher() = default;

  /// Returns whether before() and after() are to be called for this change.
  virtual bool holds(const FileChange& change) = 0;
  /// Returns: for how long the calling thread waits while the others run. If that is not zero, the
  /// change is offered again afterwards, and after() is not called.
  virtual Result<Duration> before(const FileChange& change) = 0;
  virtual Result<> after(bool has_succeeded) = 0;
};

}  // namespace faultline::sim::process
