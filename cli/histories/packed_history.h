// The files of a history as a report holds them, so that its reader can check them again: a JSON
// list of objects with a "name" and "zstd", which is the compressed content in base64.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/slice.h"

namespace faultline::cli {

/// Compresses files while they are read, because a pipe can be read only once. It gives up when
/// they exceed the room in a report, so its time and memory are bounded.
class HistoryPacker {
 public:
  /// Appends `bytes` to the file with this number. Files are numbered from 0.
  void add(std::size_t file, std::string_view bytes);

  /// Returns the JSON, or an empty string if the files are too large. `names` has one per file.
  std::string json(std::span<const std::string> names) const;

 private:
  std::vector<std::string> files_;  // Each is a sequence of zstd frames.
  std::size_t plain_bytes_ = 0;
  std::size_t packed_bytes_ = 0;
  bool is_whole_ = true;
};

struct UnpackedFile {
  std::string name;
  Slice content;
};

/// Returns the files in a report of `check`, at least one. Errors: malformed, with the fix.
Result<std::vector<UnpackedFile>> history_in_report(std::string_view page);

}  // namespace faultline::cli
