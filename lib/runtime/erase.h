// The only functions with which a server destroys bytes on its disk. Each takes the cause, and logs
// it as `disk.erased`. The build keeps server code from calling the operations of Disk and File
// that these functions wrap (FAULTLINE_ERASES in disk.h).
//
// A cause is positive evidence: an order, or a fact that the server has recorded. Absence from the
// metadata, a name and a missing file are none. Data without a cause are set aside (stray.h).
// Design: docs/internals/design/log.md#erasure.
//
// All functions suspend, and have the errors of the operation that they wrap.
#pragma once

#include <cstdint>
#include <string_view>

#include "runtime/disk.h"
#include "runtime/trace.h"

namespace faultline {

enum class EraseCause : std::uint8_t {
  topic_deleted,   // The committed metadata have deleted the topic.
  replica_moved,   // The committed metadata have moved the replica to other brokers.
  log_start,       // Retention, DeleteRecords or the leader has raised the log start.
  compaction,      // A compacted segment has replaced the records.
  snapshot,        // A durable snapshot covers the entries.
  leader,          // The leader's log does not have the records.
  torn_write,      // The bytes follow a write that was interrupted before it was durable.
  failed_write,    // The log's own write has failed, and was never acknowledged.
  repair,          // The log is damaged, and other replicas have supplied or confirmed the records.
  operator_order,  // An operator has named the data in a command.
  /// The file is a draft or bookkeeping of the server, or its erasure has been logged already. This
  /// cause is logged at the level `debug`, and all others at `notice`.
  own_file,
};

std::string_view to_string(EraseCause cause);

/// The disk to erase from, and the log that records it.
struct Eraser {
  Disk& disk;
  Trace& trace;
  Time deadline;

  /// Removes a file or a symbolic link.
  Result<> remove(std::string_view path, EraseCause cause) const;
  /// Removes a file, or a directory with its contents. Follows no symbolic link.
  Result<> remove_all(std::string_view path, EraseCause cause) const;
  /// Cuts the open file, whose name is `path`, to `size` bytes.
  Result<> truncate(File& file, std::string_view path, std::uint64_t size, EraseCause cause) const;
  /// Renames `draft` to `path`, which erases any file of that name.
  Result<> replace(std::string_view draft, std::string_view path, EraseCause cause) const;
  /// Renames `path` to `marked`, a name that tells the server to remove it later.
  Result<> mark_for_removal(std::string_view path, std::string_view marked, EraseCause cause) const;

  /// Logs an erasure that replace_file() has made.
  void log(std::string_view path, EraseCause cause) const;
};

/// Removes a directory if it is empty, which destroys nothing. Errors: as Disk::remove_directory.
Result<> remove_empty_directory(Disk& disk, std::string_view path, Time deadline);

/// Renames `from` to a name that is not in use, which destroys nothing. Errors: already_exists; as
/// Disk::rename.
Result<> rename_to_free_name(Disk& disk, std::string_view from, std::string_view to, Time deadline);

/// Returns whether `path` is a file or a directory. Errors: as Disk::list.
Result<bool> exists(Disk& disk, std::string_view path, Time deadline);

}  // namespace faultline
