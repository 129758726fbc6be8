// OutsideFiles lets a power loss reach the files that a server writes outside its data directory.
//
// The kernel serves all calls on such a file. The simulator has a second copy, which knows what is
// synced. After a power loss, the next start finds what is left of that copy. So a log or a pid
// file needs no exemption, and a store in the wrong directory loses what it would lose on Linux.
//
// A power loss also undoes the last changes of names since any sync (outside_files_names.cc). A new
// file that was never synced is gone if nothing is left of its content, as it would be in a tmpfs.
// No other fault reaches these files.
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"
#include "base/time.h"
#include "runtime/disk_cache.h"
#include "sim/process/container/container.h"
#include "sim/process/files/paths.h"

namespace faultline::sim::process {

/// No function suspends. Each ignores a descriptor that is not such a file.
class OutsideFiles {
 public:
  /// `disk` is null on a machine without a data directory, where this class does nothing.
  /// `data_device` is the device of that directory.
  OutsideFiles(Container& container, DiskCache* disk, std::optional<dev_t> data_device)
      : container_(container), disk_(disk), data_device_(data_device) {}

  /// Applies a power loss, before the program starts. Errors: io_error.
  Result<> restore();

  void before_change(const Descriptor& file);
  /// The length may have changed, and the bytes from `begin` up to `end`.
  void after_change(const Descriptor& file, std::uint64_t begin = 0, std::uint64_t end = 0);
  /// Without `position`, the write has used the file's offset.
  void after_write(const Descriptor& file, std::optional<off_t> position, long count);
  void before_shared_mapping(const Descriptor& file);

  // These two find the stores through mappings, which are `age` old.
  void collect(const Descriptor& file, Duration age);
  void collect_all(Duration age);
  /// Also takes a directory.
  void sync(const Descriptor& file, std::uint64_t begin = 0, std::uint64_t end = UINT64_MAX);
  void sync_all();
  /// Makes the content durable, but no name.
  void write_back(const Descriptor& file, std::uint64_t begin = 0, std::uint64_t end = UINT64_MAX);

  // --- outside_files_names.cc ---

  void after_create(const FileName& name);
  void after_link(const FileName& name);
  /// Call it before a name is removed or replaced, and pass the result on as `removed`.
  Descriptor hold(const FileName& name) const;
  void after_remove(const FileName& name, Descriptor removed);
  void after_rename(const FileName& from, const FileName& to, unsigned flags, Descriptor removed);

 private:
  bool is_outside(const Descriptor& file) const;
  OutsideFile* find(const Descriptor& file);
  OutsideFile* follow(const Descriptor& file);
  Result<> restore_file(OutsideFile& file);
  void note_loss(const std::string& path, const std::string& loss);

  // outside_files_names.cc
  /// Returns: the number of the change.
  std::uint64_t record(NameChange change);
  /// Makes the changes up to that number durable.
  void settle_names(std::uint64_t last = UINT64_MAX);
  void restore_names();
  bool undo(const NameChange& change);

  Container& container_;
  DiskCache* const disk_;
  const std::optional<dev_t> data_device_;
};

}  // namespace faultline::sim::process
