// DiskImage is a point-in-time snapshot of all files on a disk.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/slice.h"

namespace faultline::sim {

struct DiskImage {
  struct Entry {
    std::string path;
    std::optional<Slice> content;  // A directory has no content.
  };

  std::vector<Entry> entries;  // Each directory comes before its own entries.
};

}  // namespace faultline::sim
