// What the supervisor remembers of a machine's files from one start of its program to the next.
#pragma once

#include <sys/types.h>

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "runtime/disk_cache.h"
#include "sim/process/descriptor.h"
#include "sim/process/files/byte_ranges.h"

namespace faultline::sim::process {

/// What faults other than a power loss have done to a file of the data directory.
struct FileDamage {
  ByteRanges bytes{};          // The program has not overwritten them since.
  bool is_shortened = false;   // It stays so until the program empties or extends the file.
  bool is_unreported = false;  // MachineNotes::damage does not have it yet.
};

/// A file outside the data directory that the program has changed (outside_files.h).
struct OutsideFile {
  Descriptor copy;
  std::unique_ptr<CachedFile> cached;
  std::uint64_t number = 0;    // A file that was first changed later has a higher number.
  bool is_mapped = false;      // The running process may store into it at any time.
  bool must_exist = false;     // It is older than the run, or it was synced.
  std::uint64_t creation = 0;  // The number of the NameChange that made it, if any.
};

/// A change of a name outside the data directory that a power loss may undo.
struct NameChange {
  enum class Kind : std::uint8_t { create, remove, rename, exchange };

  Kind kind = Kind::create;
  std::string path;
  std::string old_path{};  // The name from which a file was moved to `path`.
  std::uint64_t number = 0;
  Descriptor removed{};  // The file that has lost the name `path`.
  std::uint64_t removed_bytes = 0;
  std::optional<OutsideFile> content{};  // It is set if `removed` was followed, and has no name.
};

struct NameJournal {
  /// It grows by one unsynced byte for each change. So its length after a power loss is the number
  /// of the last change that has reached the disk.
  std::unique_ptr<CachedFile> file;
  std::deque<NameChange> changes;  // The oldest comes first.
  std::uint64_t removed_bytes = 0;
};

struct StoredFiles {
  std::map<ino_t, FileDamage> damage;  // The key is the inode of the kernel's copy.
  std::set<std::string> missing;       // See MetDiskFault::Kind::missing.
  std::map<std::pair<dev_t, ino_t>, OutsideFile> outside;
  std::uint64_t outside_count = 0;   // The number of the newest OutsideFile.
  std::uint64_t outside_synced = 0;  // The same at the last sync of a directory.
  NameJournal outside_names;
};

}  // namespace faultline::sim::process
