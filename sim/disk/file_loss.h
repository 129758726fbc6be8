// What a power loss has done to each file, for observers (sim/network/tap.h). The trace has only
// the number of a file, and nothing of a name that is lost.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace faultline::sim {

struct Inode;

struct FileLoss {
  enum class Kind : std::uint8_t {
    name,     // The file is gone from `path`.
    renewal,  // `path` names the file that it named before, or one that had been removed.
    end,      // The file is shorter.
    writes,   // It is not shorter, but some of its content is older.
  };

  Kind kind = Kind::name;
  std::string path{};
  std::uint64_t bytes_before = 0;
  std::uint64_t bytes_after = 0;
};

struct ListedFile {
  std::uint64_t inode = 0;
  std::uint64_t bytes = 0;
};
using FileListing = std::map<std::string, ListedFile>;

/// Returns the files below `directory` as the kernel sees them, by path.
FileListing list_files(const Inode& directory);

/// `changed` has the inodes whose content or length was not kept. The result is sorted by kind.
std::vector<FileLoss> file_losses(const FileListing& before, const FileListing& after,
                                  const std::vector<std::uint64_t>& changed);

}  // namespace faultline::sim
