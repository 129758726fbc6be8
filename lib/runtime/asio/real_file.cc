// Files of the real backend. A small write on the reactor's thread can block if much is unwritten,
// but a log that syncs what it acknowledges has little unwritten. Unlink and close have their own
// lane, because they can take a millisecond a megabyte.
#include "runtime/asio/real_file.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <thread>
#include <vector>

#include "runtime/asio/posix_error.h"

namespace faultline {
namespace {

// The most that the reactor's thread reads in one step, which blocks all other fibers.
constexpr std::size_t largest_immediate_read = 256 * 1024;
// Cached reads up to this size stay on that thread, in several steps. Their checksum and their copy
// into a socket then find the bytes in its processor's cache
// (docs/internals/design/runtime.md#no-sendfile).
constexpr std::size_t largest_cached_read = 4 << 20;
// The largest write that runs on the reactor's thread. Such a write takes a few microseconds, less
// than a round trip to another thread.
constexpr std::size_t largest_immediate_write = 16 * 1024;
constexpr std::size_t least_allocated_write = 256 * 1024;
constexpr std::size_t vectors_at_once = 256;  // This value stays below IOV_MAX, which is 1024.

// Returns the filled part of `buffer`. A short result, typical at the end of a file, is copied so
// that it does not keep the whole buffer alive.
Slice finish(Buffer buffer, std::size_t filled) {
  if (filled < buffer.size() / 2) return Slice::copy_of(buffer.bytes().first(filled));
  return std::move(buffer).freeze(filled);
}

enum class Progress { complete, would_block };

/// Reads from the page cache; `filled` grows up to buffer.size(). Only a blocking read can tell
/// where the file ends: Linux 5.9 and 5.10 may return 0 in the middle of a file as well
/// (preadv2(2), BUGS).
Progress read_cached(int descriptor, std::uint64_t offset, Buffer& buffer, std::size_t& filled) {
  while (filled < buffer.size()) {
    if (filled >= largest_immediate_read) maybe_yield();
    const iovec vector{buffer.data() + filled,
                       std::min(buffer.size() - filled, largest_immediate_read)};
    const ssize_t count =
        preadv2(descriptor, &vector, 1, static_cast<off_t>(offset + filled), RWF_NOWAIT);
    // If the cause was an error, the blocking read will get the same error and report it.
    if (count <= 0) return Progress::would_block;
    filled += static_cast<std::size_t>(count);
  }
  return Progress::complete;
}

Result<Slice> read_rest(const Descriptor& descriptor, std::uint64_t offset, Buffer buffer,
                        std::size_t filled) {
  while (filled < buffer.size()) {
    const ssize_t count = pread(descriptor.number(), buffer.data() + filled, buffer.size() - filled,
                                static_cast<off_t>(offset + filled));
    if (count == 0) break;
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return file_error(errno, "read", descriptor.path());
    filled += static_cast<std::size_t>(count);
  }
  return finish(std::move(buffer), filled);
}

Result<> write_pieces(const Descriptor& descriptor, std::uint64_t offset,
                      std::span<const Slice> pieces) {
  std::array<iovec, vectors_at_once> vectors;
  std::size_t index = 0;
  std::size_t skip = 0;  // The number of bytes of pieces[index] that are already written.
  for (;;) {
    std::size_t count = 0;
    for (std::size_t i = index; i < pieces.size() && count < vectors.size(); ++i) {
      const Slice piece = i == index ? pieces[i].from(skip) : pieces[i];
      if (!piece.empty())
        vectors[count++] = {const_cast<std::uint8_t*>(piece.data()), piece.size()};
    }
    if (count == 0) return {};

    const ssize_t result = pwritev(descriptor.number(), vectors.data(), static_cast<int>(count),
                                   static_cast<off_t>(offset));
    if (result < 0 && errno == EINTR) continue;
    if (result < 0) return file_error(errno, "write", descriptor.path());
    if (result == 0) return file_error(EIO, "write", descriptor.path());

    auto written = static_cast<std::size_t>(result);
    offset += written;
    while (index < pieces.size() && written >= pieces[index].size() - skip) {
      written -= pieces[index].size() - skip;
      skip = 0;
      ++index;
    }
    skip += written;
  }
}

bool is_on(const Descriptor& descriptor, long file_system) {
  struct statfs system{};
  return fstatfs(descriptor.number(), &system) == 0 && system.f_type == file_system;
}

bool is_in_memory(const Descriptor& descriptor) { return is_on(descriptor, TMPFS_MAGIC); }

// ext4 reserves each block of a buffered write separately, unless the block is already allocated.
// Allocating all blocks in one call saves a broker about a tenth of its time for large batches. If
// the allocation fails, the write fails too and reports the error.
void allocate_for_write(const Descriptor& descriptor, std::uint64_t offset, std::size_t bytes) {
  if (bytes < least_allocated_write || !is_on(descriptor, EXT4_SUPER_MAGIC)) return;
  static_cast<void>(fallocate(descriptor.number(), FALLOC_FL_KEEP_SIZE, static_cast<off_t>(offset),
                              static_cast<off_t>(bytes)));
}

}  // namespace

Result<Slice> RealFile::read_at(std::uint64_t offset, std::size_t count, Time deadline) {
  ENSURE(Fiber::current() != nullptr);
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);

  // A large `count` is limited to the file's size to avoid wasting memory. For a small `count`, the
  // saving is not worth a system call.
  if (count > largest_immediate_read) {
    const std::uint64_t present = TRY(size());
    if (offset >= present) return Slice();
    count = static_cast<std::size_t>(std::min<std::uint64_t>(count, present - offset));
  }

  Buffer buffer(count);
  std::size_t filled = 0;
  if (buffer.size() <= largest_cached_read &&
      read_cached(descriptor_->number(), offset, buffer, filled) == Progress::complete) {
    return finish(std::move(buffer), filled);
  }

  // tmpfs refuses RWF_NOWAIT, although all its data is in the page cache.
  if (!in_memory_) in_memory_ = is_in_memory(*descriptor_);
  if (*in_memory_ && buffer.size() <= largest_immediate_read)
    return read_rest(*descriptor_, offset, std::move(buffer), filled);
  return perform(lanes_.reads, deadline,
                 [descriptor = descriptor_, offset, buffer = std::move(buffer), filled]() mutable {
                   return read_rest(*descriptor, offset, std::move(buffer), filled);
                 });
}

Result<> RealFile::write_at(std::uint64_t offset, std::span<const Slice> pieces, Time deadline) {
  ENSURE(Fiber::current() != nullptr);
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);

  std::size_t bytes = 0;
  for (const Slice& piece : pieces) bytes += piece.size();
  if (bytes <= largest_immediate_write && !lanes_.writes.has_changes(inode_))
    return write_pieces(*descriptor_, offset, pieces);

  std::vector<Slice> kept(pieces.begin(), pieces.end());
  return lanes_.writes.change(inode_, bytes, deadline,
                              [descriptor = descriptor_, offset, bytes, kept = std::move(kept)] {
                                allocate_for_write(*descriptor, offset, bytes);
                                return write_pieces(*descriptor, offset, kept);
                              });
}

Result<> RealFile::sync(Time deadline) {
  // fdatasync() leaves out only metadata that is not needed to read the data, such as the time of
  // the last change.
  const auto work = [descriptor = descriptor_, delay = lanes_.sync_delay]() -> Result<> {
    if (delay > Duration::zero()) std::this_thread::sleep_for(delay);
    if (fdatasync(descriptor->number()) != 0) return file_error(errno, "sync", descriptor->path());
    return {};
  };

  // On tmpfs, a sync never blocks, so handing it to a thread would cost far more than the sync
  // itself.
  if (!in_memory_) in_memory_ = is_in_memory(*descriptor_);
  if (*in_memory_ && lanes_.sync_delay == Duration::zero()) {
    TRY(yield());
    return work();
  }
  return perform(lanes_.syncs, deadline, work, descriptor_.get());
}

Result<> RealFile::truncate(std::uint64_t size, Time deadline) {
  return lanes_.writes.change(inode_, 0, deadline, [descriptor = descriptor_, size]() -> Result<> {
    while (ftruncate(descriptor->number(), static_cast<off_t>(size)) != 0) {
      if (errno != EINTR) return file_error(errno, "truncate", descriptor->path());
    }
    return {};
  });
}

// Where the file system cannot allocate, the C library writes a byte into each block.
Result<> RealFile::allocate(std::uint64_t size, Time deadline) {
  return lanes_.writes.change(inode_, 0, deadline, [descriptor = descriptor_, size]() -> Result<> {
    int failure = size == 0 ? 0 : EINTR;
    while (failure == EINTR)
      failure = posix_fallocate(descriptor->number(), 0, static_cast<off_t>(size));
    if (failure != 0) return file_error(failure, "allocate", descriptor->path());
    return {};
  });
}

Result<> RealFile::wait_for_changes(Time deadline) {
  if (!lanes_.writes.has_changes(inode_)) return {};
  return lanes_.writes.change(inode_, 0, deadline, [] { return Result<>(); });
}

// The check requests only the inode. Querying timestamps would make Linux update them at the next
// write.
Result<> RealFile::check_in_place() {
  struct statx found{};
  if (statx(AT_FDCWD, whole_path_.c_str(), AT_STATX_DONT_SYNC, STATX_INO, &found) == 0 &&
      found.stx_ino == inode_)
    return {};
  return Error(Errc::io_error,
               "'" + whole_path_ + "' was removed, moved or replaced while it was in use");
}

bool RealFile::has_other_name() {
  struct stat status{};
  return fstat(descriptor_->number(), &status) != 0 || status.st_nlink > 0;
}

Result<std::uint64_t> RealFile::size() {
  ENSURE(Fiber::current() != nullptr);
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);
  struct stat status{};
  if (fstat(descriptor_->number(), &status) != 0)
    return file_error(errno, "stat", descriptor_->path());
  return static_cast<std::uint64_t>(status.st_size);
}

}  // namespace faultline
