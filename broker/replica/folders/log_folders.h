// What a folder in a data directory holds, as far as its own files say.
//
//   TOPIC-INDEX/               one partition's log
//     partition.metadata       the topic's id. Written, durably, before all other files of the
//                              folder
//     partition.metadata.ID    empty; its name is the second copy of the id
//   deleted~ID/                a log whose removal was ordered, and is not finished
//
// Nothing here decides whether a folder is needed; partition_directories.h does. For the format,
// see docs/internals/formats/partition.md.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/topic_partition.h"
#include "base/uuid.h"
#include "broker/log/segment/batch_walker.h"
#include "runtime/disk.h"
#include "runtime/trace.h"

namespace faultline {

inline constexpr std::string_view partition_file = "partition.metadata";

/// Returns the partition to which a directory with this name would belong. No other code parses a
/// name such as "orders-3".
std::optional<TopicPartition> parse_partition_directory(std::string_view directory);

std::string name_of_deleted_folder(const Uuid& id);
bool is_name_of_deleted_folder(std::string_view name);

struct LogFolder {
  /// Reads the list of files and the topic id. Changes nothing. Suspends. Errors: as the disk.
  static Result<LogFolder> read(Disk& disk, DiskTimeout timeout, std::string path);

  bool has_checkpoint() const;
  /// Returns whether a checkpoint or a segment is among the files.
  bool has_log() const;
  /// Returns whether the folder has only a broker's files, and these say that the log has never
  /// held a record. Removing it loses nothing. Suspends. Errors: as the disk.
  Result<bool> is_blank(Disk& disk, DiskTimeout timeout) const;

  std::string path;
  std::vector<DirectoryEntry> files;
  std::optional<Uuid> topic_id;  // This is empty if neither copy of the id is intact.
  /// Why the folder has only one copy of the id. Its code is `none` if it has both.
  Error lost_id_copy;
};

/// Durably writes both copies of the topic id. Suspends. Errors: as the disk.
Result<> write_topic_id(Disk& disk, const std::string& folder, const Uuid& topic_id, Time deadline);

/// Removes the files that a broker has written into the folder, any symbolic links, and then the
/// folder. Follows no link. Requires: the caller has logged the cause, or the folder is blank.
/// Suspends, without a deadline. Errors: directory_not_empty (other files are left); as the disk.
Result<> remove_log_folder(Disk& disk, Trace& trace, const std::string& folder);

}  // namespace faultline
