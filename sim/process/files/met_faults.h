// MetFaults fills MachineNotes::met_disk_faults: it notes when the running process gets an error of
// its disk, or uses bytes that a fault has damaged.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <string>

#include "base/result.h"
#include "runtime/clock.h"
#include "sim/process/container/container.h"

namespace faultline::sim::process {

/// Returns whether a disk fault caused the error. The kernel detects all other errors itself, and
/// reports the correct errno.
bool is_disk_fault(const Error& error);

/// `file` is always the inode of the kernel's copy, and `path` its path on the simulated disk.
class MetFaults {
 public:
  MetFaults(const Clock& clock, Container& container) : clock_(clock), container_(container) {}

  /// Returns: the error as -errno.
  long fail(const Error& error, const std::string& path);
  /// The process has read or sent these bytes.
  void use(ino_t file, const std::string& path, std::uint64_t begin, std::uint64_t end);
  /// The same for bytes that stay mapped.
  void map(ino_t file, const std::string& path, std::uint64_t begin, std::uint64_t end);
  void open(ino_t file, const std::string& path);
  const ByteRanges& damaged_bytes(ino_t file) const;
  void miss(const std::string& path);
  /// The process has overwritten or cut off these bytes.
  void replace(ino_t file, std::uint64_t begin, std::uint64_t end);
  /// The process has made the file longer.
  void extend(ino_t file);
  /// The process has made, replaced or removed the name, so nothing at or below it is missing.
  void settle_name(const std::string& path);

 private:
  void note_damage(ino_t file, const std::string& path, bool is_mapped);
  void repair(MetDiskFault::Kind kind, const std::string& path);
  void note(MetDiskFault::Kind kind, const std::string& path, int error, bool is_mapped = false);

  const Clock& clock_;
  Container& container_;
  /// The shortened files of which the process has met nothing but their length.
  std::map<ino_t, std::string> only_short_;
};

}  // namespace faultline::sim::process
