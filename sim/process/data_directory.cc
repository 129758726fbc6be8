// The calls that read, write and sync the files of the data directory.
#include "sim/process/data_directory.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

namespace faultline::sim::process {
namespace {

constexpr std::size_t transfer_bytes_max = 16 << 20;  // by one call; the program repeats a short read or write

bool is_positioned(const Tracee& tracee) {
  const long number = tracee.call_number();
  return number == SYS_pread64 || number == SYS_preadv || number == SYS_pwrite64 || number == SYS_pwritev;
}

std::uint64_t position_of(const Tracee& tracee, const Descriptor& file) {
  return is_positioned(tracee) ? tracee.arguments()[3] : static_cast<std::uint64_t>(::lseek(file.number(), 0, SEEK_CUR));
}

}  // namespace

long failed_call(const Error& error) { return error == Errc::no_space ? -ENOSPC : error == Errc::read_only ? -EROFS : -EIO; }

std::optional<std::string> path_on_disk(const std::string& seen) {
  const std::filesystem::path relative = std::filesystem::path(seen).lexically_normal().lexically_relative(data_directory);
  if (relative.empty() || *relative.begin() == "..") return std::nullopt;
  std::string path = relative == "." ? "" : relative.string();
  if (path.ends_with('/')) path.pop_back();
  return path;
}

DataDirectory::DataDirectory(Env& env, Container& container, Condition& changed)
    : env_(env), container_(container), changed_(changed), copy_(container.path_of(data_directory)), syncs_(env.tasks) {
  struct stat status{};
  if (::stat(copy_.c_str(), &status) == 0) device_ = status.st_dev;
}

std::optional<DataDirectory::OpenFile> DataDirectory::open_file(const Thread& thread, std::uint64_t number) const {
  OpenFile file{thread.process->borrow(number), ""};
  if (::fstat(file.copy.number(), &file.status) != 0 || !holds(file.status) || file.status.st_nlink == 0) return std::nullopt;
  if (!S_ISREG(file.status.st_mode) && !S_ISDIR(file.status.st_mode)) return std::nullopt;
  std::error_code ignored;
  const auto path = path_on_disk(std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(file.copy.number()), ignored));
  if (!path) return std::nullopt;
  file.path = *path;
  file.flags = ::fcntl(file.copy.number(), F_GETFL);
  return file;
}

// The time of the last change is an input of the program, so it is the node's time.
void DataDirectory::touch(const Descriptor& copy) const {
  const Duration wall = env_.clock.wall_now().time_since_epoch();
  const timespec now{wall / 1s, (wall % 1s).count()};
  const timespec times[] = {now, now};
  ::futimens(copy.number(), times);
}

Answer DataDirectory::read(Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const std::optional<OpenFile> file = open_file(thread, tracee.arguments()[0]);
  if (!file || S_ISDIR(file->status.st_mode) || (file->flags & O_ACCMODE) == O_WRONLY) return Native{};
  if (container_.mapped_files.contains(file->status.st_ino)) return Native{};
  const std::vector<iovec> buffers = tracee.buffers();
  std::size_t wanted = 0;
  for (const iovec& buffer : buffers)
    wanted = std::min(wanted + std::min(buffer.iov_len, transfer_bytes_max), transfer_bytes_max);
  const Result<std::unique_ptr<File>> opened = env_.disk.open(file->path, OpenMode::read, no_deadline);
  const Result<Slice> bytes = opened ? (*opened)->read_at(position_of(tracee, file->copy), wanted, no_deadline) : opened.error();
  if (!bytes) return failed_call(bytes.error());
  std::size_t done = 0;
  for (const iovec& buffer : buffers) {
    const std::size_t part = std::min(buffer.iov_len, bytes->size() - done);
    if (part > 0 && !tracee.write(reinterpret_cast<Address>(buffer.iov_base), bytes->data() + done, part)) return -EFAULT;
    done += part;
  }
  if (!is_positioned(tracee)) ::lseek(file->copy.number(), static_cast<off_t>(done), SEEK_CUR);
  return static_cast<long>(done);
}

Answer DataDirectory::write(Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const std::optional<OpenFile> file = open_file(thread, tracee.arguments()[0]);
  if (!file || (file->flags & O_ACCMODE) == O_RDONLY) return Native{};
  if (tracee.call_number() == SYS_sendfile) return -EINVAL;  // the program then reads and writes
  std::optional<std::string> bytes = tracee.gather(transfer_bytes_max);
  if (!bytes) return -EFAULT;
  if (bytes->empty()) return 0;
  if (const auto due = errors_due_.extract(file->status.st_ino)) return due.mapped();
  const auto size_before = static_cast<std::uint64_t>(file->status.st_size);
  const std::uint64_t offset = (file->flags & O_APPEND) != 0 ? size_before : position_of(tracee, file->copy);
  const Result<std::unique_ptr<File>> opened = env_.disk.open(file->path, OpenMode::write, no_deadline);
  if (!opened) return failed_call(opened.error());
  const Slice piece = Slice::copy_of(*bytes);
  if (const Result<> written = (*opened)->write_at(offset, std::span(&piece, 1), no_deadline); !written) {
    // Linux reports the part that it has appended, and the error only when the program goes on.
    const Result<std::uint64_t> size = (*opened)->size();
    if (!size || *size <= std::max(size_before, offset)) return failed_call(written.error());
    bytes->resize(*size - offset);
    if (written.error() != Errc::no_space) errors_due_[file->status.st_ino] = failed_call(written.error());
  }
  const long result = is_positioned(tracee)
                          ? ::pwrite(file->copy.number(), bytes->data(), bytes->size(), static_cast<off_t>(offset))
                          : ::write(file->copy.number(), bytes->data(), bytes->size());
  if (result < 0) return -errno;
  touch(file->copy);
  container_.written_bytes += bytes->size();
  return (file->flags & O_DSYNC) != 0 ? sync(thread, *file, result) : result;
}

Answer DataDirectory::resize(const std::string& path, std::uint64_t size, bool takes_space) {
  const Result<std::unique_ptr<File>> opened = env_.disk.open(path, OpenMode::write, no_deadline);
  if (!opened && opened.error() == Errc::not_found) return Native{};
  const Result<> resized = !opened       ? opened.error()
                           : takes_space ? (*opened)->allocate(size, no_deadline)
                                         : (*opened)->truncate(size, no_deadline);
  const Result<std::uint64_t> new_size = resized ? (*opened)->size() : resized.error();
  if (!new_size) return failed_call(new_size.error());
  const Descriptor copy(::open((copy_ + "/" + path).c_str(), O_WRONLY | O_CLOEXEC));
  if (::ftruncate(copy.number(), static_cast<off_t>(*new_size)) != 0) return -errno;
  touch(copy);
  return 0;
}

// The call returns `result` when the sync has succeeded. Another thread may rename or remove the file meanwhile.
Answer DataDirectory::sync(Thread& thread, const OpenFile& file, long result) {
  std::shared_ptr<File> opened;
  if (!S_ISDIR(file.status.st_mode)) {
    Result<std::unique_ptr<File>> on_disk = env_.disk.open(file.path, OpenMode::write, no_deadline);
    if (!on_disk) return failed_call(on_disk.error());
    opened = *std::move(on_disk);
  }
  thread.sync_result = std::make_shared<std::optional<long>>();
  syncs_.spawn("sync", [this, result, opened, to = thread.sync_result, path = file.path] {
    const Result<> synced = opened ? opened->sync(no_deadline) : env_.disk.sync_dir(path, no_deadline);
    *to = synced || synced.error() == Errc::not_found ? result : failed_call(synced.error());
    changed_.notify_all();
  });
  return Block{.signal_mask = ~std::uint64_t{0}};
}

Answer DataDirectory::handle(Thread& thread) {
  const Tracee::Arguments arguments = thread.tracee.arguments();
  const auto here = static_cast<std::uint64_t>(AT_FDCWD);
  const auto path = [&](std::size_t place) { return path_at(thread, here, arguments[place]); };
  const auto path_in = [&](std::size_t place) { return path_at(thread, arguments[place], arguments[place + 1]); };
  const auto make_directory = [&](const std::optional<std::string>& name) -> Answer {
    if (!name || name->empty()) return Native{};
    return after_change(thread, env_.disk.create_directory(*name, no_deadline), *name, true);
  };
  const auto refuse = [](const std::optional<std::string>& name) { return name ? Answer(-EPERM) : Native{}; };
  const long number = thread.tracee.call_number();
  switch (number) {
    case SYS_open: return open(thread, path(0), arguments[1]);
    case SYS_creat: return open(thread, path(0), O_CREAT | O_TRUNC);
    case SYS_openat: return open(thread, path_in(0), arguments[2]);
    case SYS_mkdir: return make_directory(path(0));
    case SYS_mkdirat: return make_directory(path_in(0));
    case SYS_rmdir: return remove(thread, path(0), true);
    case SYS_unlink: return remove(thread, path(0), false);
    case SYS_unlinkat: return remove(thread, path_in(0), (arguments[2] & AT_REMOVEDIR) != 0);
    case SYS_rename: return rename(thread, path(0), path(1));
    case SYS_renameat2:
      if (arguments[4] != 0) return path_in(2) ? Answer(-EINVAL) : Native{};  // as a file system without these flags
      [[fallthrough]];
    case SYS_renameat: return rename(thread, path_in(0), path_in(2));
    case SYS_link:
    case SYS_symlink: return refuse(path(1));
    case SYS_linkat: return refuse(path_in(2));
    case SYS_symlinkat: return refuse(path_in(1));
    case SYS_truncate: return path(0) ? resize(*path(0), arguments[1], false) : Native{};
    default: break;
  }
  const std::optional<OpenFile> file = open_file(thread, arguments[number == SYS_mmap ? 4 : 0]);
  if (!file) return Native{};
  const bool is_writable = (file->flags & O_ACCMODE) != O_RDONLY;
  switch (number) {
    case SYS_mmap:
      if (is_writable && (arguments[2] & PROT_WRITE) != 0) container_.mapped_files.insert(file->status.st_ino);
      return Native{};
    case SYS_ftruncate: return is_writable ? resize(file->path, arguments[1], false) : Native{};
    case SYS_fallocate:
      return is_writable && arguments[1] == 0 ? resize(file->path, arguments[2] + arguments[3], true) : -EOPNOTSUPP;
    default: return sync(thread, *file, 0);
  }
}

}  // namespace faultline::sim::process
