// Generates an operator's mistakes with the files of a stopped node.
//
// A list of mistakes would have only those that its author has thought of. So each mistake takes
// its path from the disks of the run, and a file that a server gains is tested from that day on.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/random.h"
#include "harness/systems/operations/spec.h"
#include "sim/disk/disk_image.h"

namespace faultline::harness::operations {

/// What the operator can take files from.
struct FileSources {
  std::vector<sim::DiskImage> earlier_copies;  // These are copies of the node's own disk.
  std::vector<sim::DiskImage> other_nodes;
  std::vector<std::string> data_directories;  // The paths of the directories on a node's disk.
};

struct FileEdit {
  std::string text;  // For example "removed quorum/vote".
  /// Whether no path was removed or replaced. The server must then lose nothing.
  bool only_adds = false;
  /// The name that the operator has invented for something that is not a log.
  std::string foreign_name{};
};

/// Makes one mistake of this kind in `disk`. Returns nothing, and changes nothing, if no path
/// qualifies. This is a pure function of its arguments.
std::optional<FileEdit> make_file_mistake(Mistake mistake, sim::DiskImage& disk,
                                          const FileSources& sources, RandomStream& random);

}  // namespace faultline::harness::operations
