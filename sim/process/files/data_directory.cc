// The calls that read, write and sync the files of the data directory.
#include "sim/process/files/data_directory.h"

#include <sys/vfs.h>

#include <algorithm>
#include <climits>
#include <filesystem>

namespace faultline::sim::process {
namespace {

// The file size is limited, because the simulated disk has an entry for every page, even in a hole.
constexpr std::uint64_t file_bytes_max = std::uint64_t{64} << 30;

std::uint64_t offset_in(const Descriptor& file, std::optional<off_t> position) {
  return static_cast<std::uint64_t>(position ? *position : ::lseek(file.number(), 0, SEEK_CUR));
}

// O_DIRECT needs whole sectors, in the file and in memory (open(2)).
constexpr std::uint64_t direct_alignment = 512;

bool is_misaligned(int flags, std::uint64_t offset, std::span<const Region> regions) {
  const auto is_odd = [&](const Region& region) {
    return region.size > 0 && (offset | region.address | region.size) % direct_alignment != 0;
  };
  return (flags & O_DIRECT) != 0 && std::ranges::any_of(regions, is_odd);
}

std::optional<dev_t> data_device_of(const Container& container) {
  if (!container.options().has_disk) return std::nullopt;
  return find_file(container, data_directory).status().st_dev;
}

}  // namespace

bool may_write(Thread& thread, const Descriptor& file) {
  const std::string path = file.path();
  thread.tracee.write(thread.process->scratch(), path.c_str(), path.size() + 1);
  return thread.tracee.call(SYS_faccessat2, AT_FDCWD, thread.process->scratch(), W_OK,
                            AT_EACCESS) == 0;
}

std::string path_below(const std::string& directory, const std::string& name) {
  return directory.empty() ? name : directory + "/" + name;
}

DataDirectory::DataDirectory(Env& env, Container& container, Scheduler& scheduler,
                             Condition& changed)
    : env_(env),
      container_(container),
      scheduler_(scheduler),
      changed_(changed),
      copy_(container.root().link() + data_directory),
      device_(data_device_of(container)),
      cache_(device_ ? dynamic_cast<DiskCache*>(&env.disk) : nullptr),
      met_(env.clock, container),
      outside_(container, cache_, device_),
      syncs_(env.tasks) {
  ENSURE(device_.has_value() == (cache_ != nullptr));
}

bool DataDirectory::is_unnamed(const Descriptor& file) const {
  const struct stat status = file.status();
  // The kernel calls such a file "#" and its inode number.
  return status.st_dev == device_ && status.st_nlink == 0 &&
         file.path().ends_with("/#" + std::to_string(status.st_ino) + " (deleted)");
}

std::optional<std::string> DataDirectory::path_of(const Descriptor& file) const {
  const struct stat status = file.status();
  if (!holds(status) || (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode))) return std::nullopt;
  const std::string seen = file.path();
  if (!seen.ends_with(" (deleted)"))
    return seen.substr(std::min(seen.size(), std::string_view(data_directory).size() + 1));

  // The name by which the file was opened is gone, but the file has another name.
  std::error_code ignored;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(copy_, ignored)) {
    struct stat other{};
    const bool is_same =
        ::lstat(entry.path().c_str(), &other) == 0 && other.st_ino == status.st_ino;
    if (is_same) return entry.path().string().substr(copy_.size() + 1);
  }
  return std::nullopt;
}

Outcome DataDirectory::read(Thread& thread, const Descriptor& file, std::span<const Region> regions,
                            std::optional<off_t> position) {
  const int flags = ::fcntl(file.number(), F_GETFL);
  if ((flags & (O_WRONLY | O_PATH)) != 0) return Native{};
  const std::uint64_t offset = offset_in(file, position);
  if (is_misaligned(flags, offset, regions))
    return std::cmp_less(offset, file.status().st_size) ? -EINVAL : 0;

  Slice bytes;
  if (const long result = read_at(file, offset, total_size(regions), bytes); result < 0)
    return result;
  const long count = thread.tracee.scatter(regions, as_text(bytes.bytes()));
  if (count > 0 && !position) ::lseek(file.number(), count, SEEK_CUR);
  return count;
}

long DataDirectory::read_at(const Descriptor& file, std::uint64_t offset, std::size_t size,
                            Slice& bytes) {
  const std::optional<std::string> path = path_of(file);
  if (!path) return -EIO;
  const struct stat status = file.status();
  const std::size_t wanted = std::min(size, transfer_bytes_max);
  collect(status, offset, offset + wanted);

  const Result<std::unique_ptr<File>> opened = env_.disk.open(*path, OpenMode::read, no_deadline);
  const Result<Slice> read =
      opened ? (*opened)->read_at(offset, wanted, no_deadline) : opened.error();
  if (!read) return met_.fail(read.error(), *path);

  bytes = *read;
  show_flipped_bits();
  met_.use(status.st_ino, *path, offset, offset + bytes.size());
  return static_cast<long>(bytes.size());
}

// The bytes come from the kernel's copy. The disk only takes its time, or fails.
long DataDirectory::before_sending(const Descriptor& file, std::uint64_t offset, std::size_t size) {
  const std::size_t wanted = std::min<std::size_t>(size, LONG_MAX);
  const std::optional<std::string> path = path_of(file);
  const std::unique_ptr<CachedFile> cached = path ? cache_->find_cached(*path) : nullptr;
  if (!cached || wanted == 0 || offset >= cached->size()) return static_cast<long>(wanted);

  Slice first;
  if (const long result = read_at(file, offset, 1, first); result < 0) return result;
  return static_cast<long>(cached->readable_bytes(offset, wanted));
}

void DataDirectory::after_sending(const Descriptor& file, std::uint64_t offset, long count) {
  if (count <= 0 || container_.stored.damage.empty()) return;
  if (const std::optional<std::string> path = path_of(file))
    met_.use(file.status().st_ino, *path, offset, offset + static_cast<std::uint64_t>(count));
}

void DataDirectory::after_open(const Descriptor& file) {
  if (container_.stored.damage.empty()) return;
  if (const std::optional<std::string> path = path_of(file)) met_.open(file.status().st_ino, *path);
}

// A file from O_TMPFILE reaches the simulated disk only when it is synced or linked.
long DataDirectory::before_native_write(const Descriptor& file) {
  outside_.before_change(file);
  if (!device_ || !is_unnamed(file)) return 0;
  const Result<DiskSpace> space = env_.disk.space(no_deadline);
  return space && space->free_bytes == 0 ? met_.fail(Error(Errc::no_space), "") : 0;
}

Outcome DataDirectory::write(const Descriptor& file, std::string bytes,
                             std::optional<off_t> position, std::span<const Region> origin) {
  const std::optional<std::string> path = path_of(file);
  const int flags = ::fcntl(file.number(), F_GETFL);
  if (!path || (flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  if (bytes.empty()) return 0;
  const struct stat status = file.status();
  if (const auto due = errors_due_.extract(status.st_ino)) return met_.fail(due.mapped(), *path);

  const auto size_before = static_cast<std::uint64_t>(status.st_size);
  const std::uint64_t offset = (flags & O_APPEND) != 0 ? size_before : offset_in(file, position);
  if (offset + bytes.size() > file_bytes_max) return -EFBIG;
  if (is_misaligned(flags, offset, origin)) return -EINVAL;
  collect(status, offset, offset + bytes.size());
  const Result<std::unique_ptr<File>> opened = env_.disk.open(*path, OpenMode::write, no_deadline);
  if (!opened) return met_.fail(opened.error(), *path);
  const Slice piece = Slice::copy_of(bytes);
  container_.unfinished_change = {.file = status.st_ino,
                                  .begin = offset,
                                  .end = offset + bytes.size(),
                                  .size_min = size_before,
                                  .size_max = offset + bytes.size()};
  if (const Result<> written = (*opened)->write_at(offset, std::span(&piece, 1), no_deadline);
      !written) {
    // After a partial append, Linux returns the number of bytes written. It reports the error only
    // at the program's next write.
    const Result<std::uint64_t> size = (*opened)->size();
    if (!size || *size <= std::max(size_before, offset)) return fail_change(written.error(), *path);
    bytes.resize(*size - offset);
    met_.fail(written.error(), *path);
    if (written.error() != Errc::no_space) errors_due_[status.st_ino] = written.error();
  }

  const long result = position ? ::pwrite(file.number(), bytes.data(), bytes.size(), *position)
                               : ::write(file.number(), bytes.data(), bytes.size());
  if (result < 0) return -errno;
  container_.unfinished_change = {};
  scheduler_.read_clocks();
  touch(file, scheduler_.wall());
  met_.replace(status.st_ino, offset, offset + bytes.size());
  if (offset + bytes.size() > size_before) met_.extend(status.st_ino);
  container_.notes.written_bytes += bytes.size();
  return (flags & O_DSYNC) != 0 ? sync_file(*path, result) : result;
}

long DataDirectory::resize(Thread& thread, const Descriptor& file, std::uint64_t size,
                           bool takes_space) {
  const std::optional<std::string> path = path_of(file);
  const struct stat status = file.status();
  const bool is_open = (::fcntl(file.number(), F_GETFL) & O_PATH) == 0;
  if (!path && is_open) outside_.before_change(file);
  if (!path && std::cmp_less(size, status.st_size)) outside_.collect(file, age_of_stores());
  if (!path || !S_ISREG(status.st_mode) || static_cast<std::uint64_t>(status.st_size) == size)
    return 0;
  if (size > file_bytes_max) return -EFBIG;
  if (!is_open && !may_write(thread, file)) return -EACCES;

  collect(status);
  const Result<std::unique_ptr<File>> opened = env_.disk.open(*path, OpenMode::write, no_deadline);
  if (!opened) return met_.fail(opened.error(), *path);
  // The caller resizes the kernel's copy. This change then allows only the size that the copy has,
  // so it need not be cleared.
  const std::uint64_t after =
      takes_space ? std::max(size, static_cast<std::uint64_t>(status.st_size)) : size;
  container_.unfinished_change = {.file = status.st_ino, .size_min = after, .size_max = after};
  const std::unique_ptr<CachedFile> cached = cache_->find_cached(*path);
  const bool cuts_unreadable_page = cached && cached->readable_bytes(after, 1) == 0;
  const Result<> resized =
      takes_space ? (*opened)->allocate(size, no_deadline) : (*opened)->truncate(size, no_deadline);
  if (!resized) return fail_change(resized.error(), *path);
  if (cuts_unreadable_page) load_last_page(file, *cached);
  met_.replace(status.st_ino, after, UINT64_MAX);
  if (std::cmp_greater(after, status.st_size)) met_.extend(status.st_ino);
  return 0;
}

// Runs `sync` in a fiber while the calling thread waits. On success, the system call returns
// `result`. not_found counts as success, because another thread may rename or remove the file
// meanwhile.
Outcome DataDirectory::start_sync(std::function<Result<>()> sync, std::string path, long result) {
  const auto ended = std::make_shared<std::optional<long>>();
  syncs_.spawn("sync", [this, result, ended, sync = std::move(sync), path = std::move(path)] {
    const Result<> synced = sync();
    *ended = synced || synced.error() == Errc::not_found ? result : met_.fail(synced.error(), path);
    changed_.notify_all();
  });
  return Wait{.result = ended};
}

Outcome DataDirectory::sync_file(const std::string& path, long result) {
  Result<std::unique_ptr<File>> opened = env_.disk.open(path, OpenMode::write, no_deadline);
  if (!opened) return met_.fail(opened.error(), path);
  return start_sync(
      [file = std::shared_ptr(*std::move(opened))] { return file->sync(no_deadline); }, path,
      result);
}

Outcome DataDirectory::fsync(Thread& thread, int file) {
  const Descriptor opened = thread.process->borrow(file);
  const std::optional<std::string> path = path_of(opened);
  if (FollowedFile* unnamed = is_unnamed(opened) ? follow(opened) : nullptr) {
    collect(*unnamed, 0, UINT64_MAX);
    return sync_ranges({{unnamed->cached, "", 0, UINT64_MAX}}, 0);
  }
  if (!path) {
    outside_.sync(opened);
    return Native{};
  }

  collect(opened.status());
  if (S_ISREG(opened.status().st_mode)) return sync_file(*path, 0);
  return start_sync([this, path] { return env_.disk.sync_dir(*path, no_deadline); }, *path, 0);
}

Result<> DataDirectory::sync_tree(const std::string& path) {
  const auto sync_one = [&](const std::string& file) -> Result<> {
    const std::unique_ptr<File> opened = TRY(env_.disk.open(file, OpenMode::write, no_deadline));
    return opened->sync(no_deadline);
  };

  const std::vector<DirectoryEntry> entries = TRY(env_.disk.list(path, no_deadline));
  for (const DirectoryEntry& entry : entries) {
    const std::string below = path_below(path, entry.name);
    Result<> synced = entry.is_directory ? sync_tree(below) : sync_one(below);
    if (!synced && synced.error() != Errc::not_found) return synced;
  }
  return env_.disk.sync_dir(path, no_deadline);
}

// This call does not sync the real machine's disks.
Outcome DataDirectory::sync(Thread&) {
  outside_.sync_all();
  return device_ ? sync_data() : 0;
}

Outcome DataDirectory::sync_data() {
  collect_all();
  return start_sync([this] { return sync_tree(""); }, "", 0);
}

Outcome DataDirectory::syncfs(Thread& thread, int file) {
  const Descriptor opened = thread.process->borrow(file);
  if (!opened) return -EBADF;
  if (opened.status().st_dev == device_) return sync_data();
  outside_.sync_all();
  return 0;
}

Outcome DataDirectory::statfs(Thread& thread, Address path, Address result) {
  return tell_space(thread, find_file(container_, path_at(thread, AT_FDCWD, path)), result);
}

Outcome DataDirectory::fstatfs(Thread& thread, int file, Address result) {
  return tell_space(thread, thread.process->borrow(file), result);
}

// A disk without a limit shows the size of the kernel's copy, which is the limit then.
Outcome DataDirectory::tell_space(Thread& thread, const Descriptor& file, Address result) {
  if (file.status().st_dev != device_) return Native{};
  const Result<DiskSpace> space = env_.disk.space(no_deadline);
  if (!space || space->total_bytes == UINT64_MAX) return Native{};
  if (const long error = thread.tracee.carry_out()) return error;
  std::optional<struct statfs> told = thread.tracee.get<struct statfs>(result);
  if (!told) return -EFAULT;

  const auto block = static_cast<std::uint64_t>(told->f_bsize);
  told->f_blocks = (space->total_bytes + block - 1) / block;
  told->f_bfree = told->f_bavail = space->free_bytes / block;
  if (told->f_bfree == 0) met_.fail(Error(Errc::no_space), "");
  return thread.tracee.put_output(result, *told);
}

}  // namespace faultline::sim::process
