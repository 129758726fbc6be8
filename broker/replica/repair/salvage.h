// Salvage: when no other copy of a log exists, an operator discards its damaged batches and keeps
// the rest.
//
// The broker must be stopped. Empty batches replace the damaged ones, so all other records keep
// their offsets. The log is marked as salvaged. If it later follows a leader, it is copied again,
// because that leader may have the discarded records.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/replica/partition_directories.h"

namespace faultline {

/// The advice that is logged for damage that the broker cannot repair.
inline constexpr std::string_view salvage_fix =
    "start the other replicas; if none has the records, see `faultline salvage --help`";

/// Describes the damage in one log.
struct LogDamageReport {
  struct Offsets {
    std::int64_t begin = 0;
    std::int64_t end = 0;
    std::string file;
    bool ends_log = false;  // Whether later offsets may be lost as well.
  };

  TopicIdPartition id;
  std::string name;  // The name of the directory, or an empty string if the directory is gone.
  std::vector<Offsets> lost;  // The lost ranges, sorted by offset.
  /// Without the checkpoint the log start is unknown, so deleted records may reappear.
  bool lost_checkpoint = false;
};

/// Reads all logs and verifies their checksums. Returns: the damaged logs. Suspends. Errors: as the
/// disk.
Result<std::vector<LogDamageReport>> find_damaged_logs(PartitionDirectories& directories);

/// Discards what `report` lists. Requires: `report` comes from find_damaged_logs(). Suspends.
/// Errors: as the disk.
Result<> salvage_log(PartitionDirectories& directories, const LogDamageReport& report);

}  // namespace faultline
