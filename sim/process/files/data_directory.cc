// The calls that read, write, map and sync the files of the data directory.
#include "sim/process/files/data_directory.h"

#include <sys/mman.h>

#include <algorithm>
#include <cinttypes>
#include <filesystem>
#include <fstream>

namespace faultline::sim::process {
namespace {

// The file size is limited, because the simulated disk has an entry for every page, even in a hole.
constexpr std::uint64_t file_bytes_max = std::uint64_t{64} << 30;

std::uint64_t offset_in(const Descriptor& file, std::optional<off_t> position) {
  return static_cast<std::uint64_t>(position ? *position : ::lseek(file.number(), 0, SEEK_CUR));
}

}  // namespace

long failed_call(const Error& error) {
  if (error == Errc::no_space) return -ENOSPC;
  return error == Errc::read_only ? -EROFS : -EIO;
}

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
      syncs_(env.tasks) {
  if (container.options().has_disk) device_ = find_file(container, data_directory).status().st_dev;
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
  const std::optional<std::string> path = path_of(file);
  const bool is_readable = (::fcntl(file.number(), F_GETFL) & (O_WRONLY | O_PATH)) == 0;
  if (!path || !is_readable || container_.mapped_files.contains(file.status().st_ino))
    return Native{};

  const std::size_t wanted = std::min(total_size(regions), transfer_bytes_max);
  const Result<std::unique_ptr<File>> opened = env_.disk.open(*path, OpenMode::read, no_deadline);
  const Result<Slice> bytes =
      opened ? (*opened)->read_at(offset_in(file, position), wanted, no_deadline) : opened.error();
  if (!bytes) return failed_call(bytes.error());

  const long count = thread.tracee.scatter(regions, as_text(bytes->bytes()));
  if (count > 0 && !position) ::lseek(file.number(), count, SEEK_CUR);
  return count;
}

Outcome DataDirectory::write(const Descriptor& file, std::string bytes,
                             std::optional<off_t> position) {
  const std::optional<std::string> path = path_of(file);
  const int flags = ::fcntl(file.number(), F_GETFL);
  if (!path || (flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  if (bytes.empty()) return 0;
  const struct stat status = file.status();
  if (const auto due = errors_due_.extract(status.st_ino)) return due.mapped();

  const auto size_before = static_cast<std::uint64_t>(status.st_size);
  const std::uint64_t offset = (flags & O_APPEND) != 0 ? size_before : offset_in(file, position);
  if (offset + bytes.size() > file_bytes_max) return -EFBIG;
  const Result<std::unique_ptr<File>> opened = env_.disk.open(*path, OpenMode::write, no_deadline);
  if (!opened) return failed_call(opened.error());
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
    if (!size || *size <= std::max(size_before, offset)) return fail_change(written.error());
    bytes.resize(*size - offset);
    if (written.error() != Errc::no_space)
      errors_due_[status.st_ino] = failed_call(written.error());
  }

  const long result = position ? ::pwrite(file.number(), bytes.data(), bytes.size(), *position)
                               : ::write(file.number(), bytes.data(), bytes.size());
  if (result < 0) return -errno;
  container_.unfinished_change = {};
  scheduler_.read_clocks();
  touch(file, scheduler_.wall());
  container_.notes.written_bytes += bytes.size();
  return (flags & O_DSYNC) != 0 ? sync_file(*path, result) : result;
}

long DataDirectory::resize(Thread& thread, const Descriptor& file, std::uint64_t size,
                           bool takes_space) {
  const std::optional<std::string> path = path_of(file);
  const struct stat status = file.status();
  if (!path || !S_ISREG(status.st_mode) || static_cast<std::uint64_t>(status.st_size) == size)
    return 0;
  if (size > file_bytes_max) return -EFBIG;
  const bool is_open = (::fcntl(file.number(), F_GETFL) & O_PATH) == 0;
  if (!is_open && !may_write(thread, file)) return -EACCES;

  const Result<std::unique_ptr<File>> opened = env_.disk.open(*path, OpenMode::write, no_deadline);
  if (!opened) return failed_call(opened.error());
  // The caller resizes the kernel's copy. This change then allows only the size that the copy has,
  // so it need not be cleared.
  const std::uint64_t after =
      takes_space ? std::max(size, static_cast<std::uint64_t>(status.st_size)) : size;
  container_.unfinished_change = {.file = status.st_ino, .size_min = after, .size_max = after};
  const Result<> resized =
      takes_space ? (*opened)->allocate(size, no_deadline) : (*opened)->truncate(size, no_deadline);
  return resized ? 0 : fail_change(resized.error());
}

// Runs `sync` in a fiber while the calling thread waits. On success, the system call returns
// `result`. not_found counts as success, because another thread may rename or remove the file
// meanwhile.
Outcome DataDirectory::start_sync(std::function<Result<>()> sync, long result) {
  const auto ended = std::make_shared<std::optional<long>>();
  syncs_.spawn("sync", [this, result, ended, sync = std::move(sync)] {
    const Result<> synced = sync();
    *ended = synced || synced.error() == Errc::not_found ? result : failed_call(synced.error());
    changed_.notify_all();
  });
  return Wait{.result = ended};
}

Outcome DataDirectory::sync_file(const std::string& path, long result) {
  Result<std::unique_ptr<File>> opened = env_.disk.open(path, OpenMode::write, no_deadline);
  if (!opened) return failed_call(opened.error());
  return start_sync(
      [file = std::shared_ptr(*std::move(opened))] { return file->sync(no_deadline); }, result);
}

Outcome DataDirectory::fsync(Thread& thread, int file) {
  const Descriptor opened = thread.process->borrow(file);
  const std::optional<std::string> path = path_of(opened);
  if (!path) return Native{};
  if (S_ISREG(opened.status().st_mode)) return sync_file(*path, 0);
  return start_sync([this, path] { return env_.disk.sync_dir(*path, no_deadline); }, 0);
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
  return device_ ? start_sync([this] { return sync_tree(""); }, 0) : 0;
}

Outcome DataDirectory::syncfs(Thread& thread, int file) {
  const Descriptor opened = thread.process->borrow(file);
  if (!opened) return -EBADF;
  return opened.status().st_dev == device_ ? sync(thread) : 0;
}

Outcome DataDirectory::mmap(Thread& thread, Address, std::size_t size, int protection, int,
                            int file) {
  const Descriptor opened = thread.process->borrow(file);
  const struct stat status = opened.status();
  if (!holds(status) || (::fcntl(opened.number(), F_GETFL) & O_ACCMODE) != O_RDWR) return Native{};

  const long result = thread.tracee.carry_out();
  if (result < 0) return result;
  if ((protection & PROT_WRITE) != 0) {
    container_.mapped_files.insert(status.st_ino);
  } else {
    read_only_mappings_.emplace(result, static_cast<Address>(result) + size);
  }
  return result;
}

// Notes the data files whose shared mappings may become writable. `read_only_mappings_` lets most
// calls skip reading the current mappings from /proc.
Outcome DataDirectory::mprotect(Thread& thread, Address address, std::size_t size) {
  const auto overlaps = [&](const std::pair<Address, Address>& range) {
    return range.first < address + size && address < range.second;
  };
  if (std::ranges::none_of(read_only_mappings_, overlaps)) return Native{};

  std::ifstream mappings("/proc/" + std::to_string(thread.tracee.id()) + "/maps");
  for (std::string line; std::getline(mappings, line);) {
    std::pair<Address, Address> range;
    ino_t inode = 0;
    const bool is_shared = std::sscanf(line.c_str(), "%lx-%lx %*3cs %*x %*s %lu", &range.first,
                                       &range.second, &inode) == 3;
    if (is_shared && overlaps(range) && line.find(data_directory) != std::string::npos)
      container_.mapped_files.insert(inode);
  }
  return Native{};
}

}  // namespace faultline::sim::process
