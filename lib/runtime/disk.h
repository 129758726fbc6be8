// A node's view of its disk, with exactly the guarantees that real file systems give after a power
// loss.
//
// - Data from write_at() may be lost, torn or kept until a later sync() succeeds. That sync must
//   *begin after the write has completed*.
// - Creating, renaming or removing a name may be undone until sync_dir() on its directory succeeds.
// - A rename replaces the target atomically, so the name always refers to either the old or the new
//   file. The new file's data is durable only if that file was synced.
// - A sync reports a failure only once. The next call may succeed although the data is not on disk.
//   So a caller must not trust a file after a failed sync (the fsync trap).
// - A call that timed out may still take effect later. Its Slices stay alive until then.
// - A pause of the process is no timeout of the disk: see Tasks::pause_excuses_until().
//
// Paths are relative to the node's data directory, separated by '/', without "." or "..".
// Destroying a File closes it, without a sync. On a real disk, any operation that names a path can
// also fail with permission_denied.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "base/time.h"

// Marks the operations that can destroy bytes. The build defines FAULTLINE_SERVER_CODE for the
// servers, whose calls of these operations then do not compile.
#ifdef FAULTLINE_SERVER_CODE
#define FAULTLINE_ERASES __attribute__((unavailable("a server erases through runtime/erase.h")))
#else
#define FAULTLINE_ERASES
#endif

namespace faultline {

enum class OpenMode : std::uint8_t {
  read,        // Opens an existing file for reading.
  write,       // Opens an existing file for reading and writing.
  create,      // Opens a file for reading and writing, and creates it if necessary.
  create_new,  // Creates a file for reading and writing. The file must not exist.
};

struct DirectoryEntry {
  std::string name;
  bool is_directory = false;  // For a symbolic link, this describes the link's target.
  bool is_link = false;       // Whether the entry is a symbolic link.

  auto operator<=>(const DirectoryEntry&) const = default;
};

struct DiskSpace {
  std::uint64_t total_bytes = 0;  // The size is UINT64_MAX if the volume has no limit.
  std::uint64_t free_bytes = 0;   // The free space that this process may use.
};

class File {
 public:
  virtual ~File() = default;

  /// Reads `count` bytes at `offset`. The result is shorter, or empty, only at the end of the file.
  /// Errors: io_error, timed_out, cancelled.
  virtual Result<Slice> read_at(std::uint64_t offset, std::size_t count, Time deadline) = 0;

  /// Writes all pieces in order, starting at `offset`. A gap before `offset` reads as zeros.
  /// Errors: no_space, io_error, read_only (any part may have been written); timed_out (may be
  /// written later); cancelled.
  virtual Result<> write_at(std::uint64_t offset, std::span<const Slice> pieces, Time deadline) = 0;

  /// Makes durable all writes and truncations of this file that completed before this call. It does
  /// not make the file's name durable: see Disk::sync_dir.
  /// Errors: io_error, no_space, timed_out: see the fsync trap above; cancelled.
  virtual Result<> sync(Time deadline) = 0;

  /// Cuts or extends (with zeros) the file. Errors: as write_at.
  FAULTLINE_ERASES virtual Result<> truncate(std::uint64_t size, Time deadline) = 0;

  /// Extends the file with zeros to `size` bytes, if it is shorter, and reserves the space on the
  /// volume. In contrast, truncate() may leave a hole, which takes no space. The default
  /// implementation is for disks without holes. Errors: as write_at.
  virtual Result<> allocate(std::uint64_t size, Time deadline);

  /// Returns the current size, which may not be durable yet. Errors: io_error, cancelled.
  virtual Result<std::uint64_t> size() = 0;

  /// Checks that the file is still at its original path, so that the next start will find it.
  /// Writes and syncs keep succeeding even if another process removes or moves the file or a parent
  /// directory. The default implementation is for disks that no other process can access. Does not
  /// suspend.
  /// Errors: io_error.
  virtual Result<> check_in_place() { return {}; }

  /// Returns whether a file that this process has removed still has a name, as the target of a
  /// symbolic link or as a hard link. The default implementation is for disks without links. Does
  /// not suspend.
  virtual bool has_other_name() { return false; }
};

/// The lock is released when this object is destroyed, or when the process ends for any reason.
class DirectoryLock {
 public:
  virtual ~DirectoryLock() = default;
};

class Disk {
 public:
  virtual ~Disk() = default;

  /// Errors: not_found, already_exists, no_space, io_error, read_only, timed_out, cancelled.
  virtual Result<std::unique_ptr<File>> open(std::string_view path, OpenMode mode,
                                             Time deadline) = 0;
  /// Replaces `to` if it exists. Errors: not_found, no_space, io_error, read_only, timed_out,
  /// cancelled.
  FAULTLINE_ERASES virtual Result<> rename(std::string_view from, std::string_view to,
                                           Time deadline) = 0;
  /// Gives the file `from` a second name. Only supervised programs use hard links, so only the
  /// simulator has them.
  /// Errors: unsupported, already_exists, and those of rename.
  virtual Result<> link(std::string_view /*from*/, std::string_view /*to*/, Time /*deadline*/) {
    return Error(Errc::unsupported);
  }
  /// Removes a file; open handles go on working. May take long for large files. Errors: not_found,
  /// io_error, read_only, timed_out, cancelled.
  FAULTLINE_ERASES virtual Result<> remove(std::string_view path, Time deadline) = 0;
  /// Errors: not_found (the parent), already_exists, no_space, io_error, read_only, timed_out,
  /// cancelled.
  virtual Result<> create_directory(std::string_view path, Time deadline) = 0;
  /// Errors: not_found, directory_not_empty, io_error, read_only, timed_out, cancelled.
  FAULTLINE_ERASES virtual Result<> remove_directory(std::string_view path, Time deadline) = 0;
  /// The entries of a directory ("" is the root), sorted by name. Errors: not_found,
  /// not_a_directory, io_error, timed_out, cancelled.
  virtual Result<std::vector<DirectoryEntry>> list(std::string_view path, Time deadline) = 0;
  /// Makes the names in a directory durable as they are now. Errors: not_found, io_error, no_space,
  /// timed_out, cancelled.
  virtual Result<> sync_dir(std::string_view path, Time deadline) = 0;
  /// Returns the size and free space of the volume that holds the data directory.
  /// Errors: io_error, timed_out, cancelled.
  virtual Result<DiskSpace> space(Time deadline) = 0;
  /// Locks the data directory for exclusive use by this process. Errors: locked, io_error,
  /// cancelled.
  virtual Result<std::unique_ptr<DirectoryLock>> lock() = 0;
};

/// Creates `path` and its missing parents, and makes their names durable.
/// Errors: as create_directory, except already_exists.
Result<> create_directories(Disk& disk, std::string_view path, Time deadline);

/// Removes a file, or a directory and its contents. Removes a symbolic link, and not its target.
/// Errors: as remove.
FAULTLINE_ERASES Result<> remove_tree(Disk& disk, std::string_view path, Time deadline);

/// Reads the whole file. Errors: as open and read_at; too_large if the file has more than `limit`
/// bytes.
Result<Slice> read_whole(Disk& disk, std::string_view path, std::size_t limit, Time deadline);

/// Atomically and durably replaces the file at `path`. After a power loss, the file has either its
/// complete old content or `content`. The function writes and syncs `path` + ".tmp", renames it,
/// and syncs the directory.
/// Errors: as write_at, sync, rename, sync_dir.
Result<> replace_file(Disk& disk, std::string_view path, const Slice& content, Time deadline);

/// Returns the directory part of `path`, or "" for the root.
std::string_view parent_path(std::string_view path);

}  // namespace faultline
