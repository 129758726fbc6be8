// Direct access to the page cache of a disk, as a shared mapping has it: a store takes no time and
// cannot fail. Only supervised programs map files, so only the simulator implements this.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/slice.h"
#include "base/time.h"

namespace faultline {

/// One file, under whatever name it has. Only sync() and link() suspend. The other functions also
/// work while the process is being killed.
class CachedFile {
 public:
  static constexpr std::size_t page_bytes = 4096;

  virtual ~CachedFile() = default;

  /// Two files of a disk never have the same id.
  virtual std::uint64_t id() const = 0;
  virtual std::uint64_t size() const = 0;
  /// The result is shorter only at the end of the file.
  virtual Slice content(std::uint64_t offset, std::size_t count) const = 0;
  /// Skips holes. Returns: the start of the first page that may hold more than zeros, from the page
  /// of `offset` on; UINT64_MAX if there is none.
  virtual std::uint64_t next_content(std::uint64_t offset) const = 0;
  /// Returns how many of the `count` bytes come before the first unreadable page.
  virtual std::uint64_t readable_bytes(std::uint64_t offset, std::uint64_t count) const = 0;
  /// Returns whether a fault may have changed the file since the last call. Bit rot does not count,
  /// and a power loss counts only for a file from DiskCache::make_outside().
  virtual bool take_fault() = 0;

  /// Both make an unsynced change, which the background write-back takes to be `age` old.
  virtual void store(std::uint64_t offset, Bytes bytes, Duration age) = 0;
  virtual void resize(std::uint64_t size, Duration age) = 0;
  /// Like File::sync(), for the length and for the pages from `begin` up to `end`.
  virtual Result<> sync(std::uint64_t begin, std::uint64_t end) = 0;
  /// Like sync(), but at once and without faults.
  virtual void settle(std::uint64_t begin, std::uint64_t end) = 0;
  /// Gives the file a name. Errors: as Disk::link().
  virtual Result<> link(std::string_view path) = 0;
};

struct FlippedBit {
  std::uint64_t file = 0;  // See CachedFile::id().
  std::string path;
  std::uint64_t offset = 0;
  std::uint8_t mask = 0;
};

/// A part of a Disk. No function suspends.
class DiskCache {
 public:
  virtual ~DiskCache() = default;

  /// Returns: nullptr unless `path` is a file. The file must not outlive the disk.
  virtual std::unique_ptr<CachedFile> find_cached(std::string_view path) = 0;
  /// Makes an empty file without a name, as O_TMPFILE does. It must not outlive the disk.
  virtual std::unique_ptr<CachedFile> make_unnamed() = 0;
  /// Makes an empty file on another disk of the machine, which no fault but a power loss reaches.
  /// It may be destroyed after this disk.
  virtual std::unique_ptr<CachedFile> make_outside() = 0;
  /// Returns the bit rot since the last call, in the files that still have a name.
  virtual std::vector<FlippedBit> take_flipped_bits() = 0;
  /// Returns whether a lying sync or a new disk may have removed names since the last call.
  virtual bool take_fault_of_names() = 0;
};

}  // namespace faultline
