// Salvage: an operator gives up the damaged batches of a log of which no other copy exists, and keeps all the others.
//
// The broker does not run meanwhile. Empty batches take the place of the damaged ones, so every other record keeps its offset.
// The log gets a note: if it ever follows another replica, which may have the records, it is copied anew from there.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/replica/partition_directories.h"

namespace faultline {

/// For the log lines about damage that the broker cannot repair.
inline constexpr std::string_view salvage_remedy =
    "start the other replicas; if none has the records, see `faultline salvage --help`";

/// What is damaged in one log.
struct LogDamageReport {
  struct Offsets {
    std::int64_t begin = 0;
    std::int64_t end = 0;
    std::string file;
    bool ends_log = false;  // later offsets may be lost as well
  };

  TopicIdPartition id;
  std::string name;              // of the directory; empty if that is gone
  std::vector<Offsets> lost;     // by offset
  bool lost_checkpoint = false;  // it is unknown where the log starts: deleted records may come back
};

/// Reads all logs with their checksums. Returns: those that are damaged. Suspends. Errors: as the disk.
Result<std::vector<LogDamageReport>> find_damaged_logs(PartitionDirectories& directories);

/// Gives up what `report` lists. Requires: find_damaged_logs() has made it. Suspends. Errors: as the disk.
Result<> salvage_log(PartitionDirectories& directories, const LogDamageReport& report);

}  // namespace faultline
