#include "sim/process/files/file_names.h"

#include <linux/falloc.h>

#include <filesystem>

namespace faultline::sim::process {
namespace {

int access_mode_of(const Descriptor& file) { return ::fcntl(file.number(), F_GETFL) & O_ACCMODE; }

// Follows symbolic links, because a file is created at the final target of the links.
FileName final_name(const Container& container, std::string path) {
  constexpr int links_max = 40;
  for (int links = 0; links < links_max; ++links) {
    FileName name = find_name(container, path);
    if (!S_ISLNK(name.status().st_mode)) return name;
    std::error_code ignored;
    path = name.directory.path() /
           std::filesystem::read_symlink(name.directory.link() + "/" + name.name, ignored);
  }
  return {};
}

// Returns the file that linkat() reaches through a descriptor or a symbolic link, if it does. The
// thread follows the link itself, because one in /proc may lead to a file without a name.
Descriptor linked_file(Thread& thread, int directory, Address path, int flags) {
  if ((flags & AT_EMPTY_PATH) != 0 && thread.tracee.get<char>(path) == '\0')
    return thread.process->borrow(directory);
  if ((flags & AT_SYMLINK_FOLLOW) == 0) return {};

  const long number = thread.tracee.call(SYS_openat, directory, path, O_PATH);
  if (number < 0) return {};
  Descriptor file = thread.process->borrow(number);
  thread.tracee.call(SYS_close, number);
  return file;
}

}  // namespace

FileName FileNames::name_at(const Thread& thread, int directory, Address path) const {
  return find_name(container_, path_at(thread, directory, path));
}

void FileNames::note_change(const Descriptor& file) {
  if (container_.options().start_seed) container_.note_change(file.path());
}

/// The program has added or removed the name.
void FileNames::note_change(const FileName& name) {
  touch(name.directory, scheduler_.wall());
  if (!container_.options().start_seed) return;
  container_.note_change(name.directory.path());
  container_.note_change(name.directory.path() + "/" + name.name);
}

Outcome FileNames::openat(Thread& thread, int directory, Address path, int flags) {
  const std::string absolute = path_at(thread, directory, path);
  const Descriptor file = find_file(container_, absolute);
  if ((flags & O_ACCMODE) == O_RDONLY) container_.note_read(absolute);
  const bool creates = (flags & O_CREAT) != 0;
  const bool is_exclusive = creates && (flags & O_EXCL) != 0;
  if (!file && creates) {
    const bool follows = !is_exclusive && (flags & O_NOFOLLOW) == 0;
    return create(thread,
                  follows ? final_name(container_, absolute) : find_name(container_, absolute),
                  S_IFREG);
  }
  if (!file || is_exclusive) return Native{};

  const struct stat status = file.status();
  if (leads_to_host(file, status)) return -EACCES;
  if (S_ISFIFO(status.st_mode)) return open_pipe(thread, file, directory, path, flags);
  if (S_ISREG(status.st_mode) && (flags & O_ACCMODE) != O_RDONLY) note_change(file);
  if (S_ISREG(status.st_mode) && (flags & O_TRUNC) == 0) data_.after_open(file);
  if (!S_ISREG(status.st_mode) || (flags & O_TRUNC) == 0) return Native{};
  if (!data_.holds(status) || (flags & O_ACCMODE) == O_RDONLY)
    return resize(thread, file, 0, false);

  // The simulated disk must not change if the kernel refuses to open the file.
  const long opened = thread.tracee.call(SYS_openat, directory, path, flags & ~O_TRUNC);
  if (opened < 0) return opened;
  if (const long error = data_.resize(thread, file, 0, false)) {
    thread.tracee.call(SYS_close, opened);
    return error;
  }
  thread.tracee.call(SYS_ftruncate, opened, 0);
  touch(file, scheduler_.wall());
  return opened;
}

// Wakes the threads that are waiting to open the other end of the pipe.
void FileNames::meet_pipe_partners(const Descriptor& pipe, int access) {
  const struct stat own = pipe.status();
  for (Thread& other : scheduler_.threads) {
    if (!other.call || !other.call->pipe_end) continue;
    const struct stat status = other.call->pipe_end.status();
    const int other_access = access_mode_of(other.call->pipe_end) == O_RDONLY ? O_RDONLY : O_WRONLY;
    if (status.st_dev != own.st_dev || status.st_ino != own.st_ino || other_access == access)
      continue;

    other.call->has_pipe_partner = true;
    if (other.state == Thread::State::waiting) Scheduler::wake(other);
  }
}

// A thread that waits in open() already counts as a reader or a writer (fifo(7)), so the supervisor
// holds the pipe open on the thread's behalf.
Outcome FileNames::open_pipe(Thread& thread, const Descriptor& pipe, int directory, Address path,
                             int flags) {
  scheduler_.step();
  Call& call = *thread.call;
  const int access = flags & O_ACCMODE;
  if (call.has_pipe_partner) {
    const long opened = thread.tracee.call(SYS_openat, directory, path, flags | O_NONBLOCK);
    if (opened >= 0) ::fcntl(thread.process->borrow(opened).number(), F_SETFL, flags);
    return opened;
  }

  if (!call.pipe_end) {
    const std::optional<long> opened = thread.tracee.try_without_blocking();
    if (opened >= 0) meet_pipe_partners(pipe, access);
    if (opened) return *opened;
    call.pipe_end = Descriptor(::open(
        pipe.link().c_str(), (access == O_RDONLY ? O_RDONLY : O_RDWR) | O_NONBLOCK | O_CLOEXEC));
  }
  return Wait{.on_signal = restart_if_asked};
}

long FileNames::create(Thread& thread, const FileName& name, mode_t type) {
  const long result = data_.create(thread, name, type);
  if (result < 0) return result;

  note_change(name);
  touch(name.open(), scheduler_.wall());
  data_.outside().after_create(name);
  return result;
}

Outcome FileNames::mkdirat(Thread& thread, int directory, Address path) {
  return create(thread, name_at(thread, directory, path), S_IFDIR);
}

Outcome FileNames::mknodat(Thread& thread, int directory, Address path, mode_t mode) {
  const mode_t type = mode & S_IFMT;
  if (type == S_IFDIR) return -EPERM;
  return create(thread, name_at(thread, directory, path), type == 0 ? S_IFREG : type);
}

Outcome FileNames::symlinkat(Thread& thread, Address, int directory, Address path) {
  return create(thread, name_at(thread, directory, path), S_IFLNK);
}

Outcome FileNames::linkat(Thread& thread, int from_directory, Address from, int to_directory,
                          Address to, int flags) {
  const FileName target = name_at(thread, to_directory, to);
  const Descriptor file = linked_file(thread, from_directory, from, flags);
  const long result = file ? data_.link(thread, file, target)
                           : data_.link(thread, name_at(thread, from_directory, from), target);
  if (result != 0) return result;

  note_change(target);
  data_.outside().after_link(target);
  return 0;
}

Outcome FileNames::unlinkat(Thread& thread, int directory, Address path, int flags) {
  const FileName name = name_at(thread, directory, path);
  Descriptor removed = data_.outside().hold(name);
  if (const long error = data_.remove(thread, name, (flags & AT_REMOVEDIR) != 0)) return error;

  note_change(name);
  data_.outside().after_remove(name, std::move(removed));
  return 0;
}

Outcome FileNames::renameat2(Thread& thread, int from_directory, Address from, int to_directory,
                             Address to, unsigned flags) {
  const FileName source = name_at(thread, from_directory, from);
  const FileName target = name_at(thread, to_directory, to);
  Descriptor removed = data_.outside().hold(target);
  if (const long error = data_.rename(thread, source, target, flags)) return error;

  data_.outside().after_rename(source, target, flags, std::move(removed));
  note_change(source);
  note_change(target);
  if (S_ISDIR(source.status().st_mode) || S_ISDIR(target.status().st_mode))
    container_.has_untracked_changes = true;
  return 0;
}

Outcome FileNames::utimensat(Thread& thread, int directory, Address path, Address times,
                             int flags) {
  using Times = std::array<timespec, 2>;
  note_change(path == 0 ? thread.process->borrow(directory)
                        : find_file(container_, path_at(thread, directory, path)));
  Times wanted = thread.tracee.get<Times>(times).value_or(Times{{{0, UTIME_NOW}, {0, UTIME_NOW}}});
  if (wanted[0].tv_nsec != UTIME_NOW && wanted[1].tv_nsec != UTIME_NOW) return Native{};
  // The thread's original call determines the result, because it needs fewer permissions than the
  // second call below.
  if (const long error = thread.tracee.carry_out()) return error;

  for (timespec& time : wanted) {
    if (time.tv_nsec == UTIME_NOW) time = timespec_of(scheduler_.wall());
  }
  thread.tracee.put(thread.process->scratch(), wanted);
  thread.tracee.call(SYS_utimensat, directory, path, thread.process->scratch(), flags);
  return 0;
}

long FileNames::resize(Thread& thread, const Descriptor& file, off_t size, bool takes_space) {
  if (size < 0) return -EINVAL;
  note_change(file);
  if (const long error = data_.resize(thread, file, static_cast<std::uint64_t>(size), takes_space))
    return error;

  const long result = thread.tracee.carry_out();
  if (result < 0) return result;
  touch(file, scheduler_.wall());
  data_.outside().after_change(file);
  return result;
}

Outcome FileNames::truncate(Thread& thread, Address path, off_t size) {
  return resize(thread, find_file(container_, path_at(thread, AT_FDCWD, path)), size, false);
}

Outcome FileNames::ftruncate(Thread& thread, int file, off_t size) {
  const Descriptor opened = thread.process->borrow(file);
  return access_mode_of(opened) == O_RDONLY ? Outcome(Native{})
                                            : resize(thread, opened, size, false);
}

Outcome FileNames::fallocate(Thread& thread, int file, int mode, off_t offset, off_t length) {
  const Descriptor opened = thread.process->borrow(file);
  const bool is_valid = offset >= 0 && length > 0 && length <= INT64_MAX - offset;
  if (!is_valid || access_mode_of(opened) == O_RDONLY) return Native{};
  if (!data_.holds(opened.status())) {
    const long result = resize(thread, opened, offset + length, true);
    if ((mode & FALLOC_FL_PUNCH_HOLE) != 0)
      data_.outside().after_change(opened, static_cast<std::uint64_t>(offset),
                                   static_cast<std::uint64_t>(offset + length));
    return result;
  }

  // The simulated disk reserves no space after the end of a file, and has no holes.
  if (mode != 0) return mode == FALLOC_FL_KEEP_SIZE ? 0 : -EOPNOTSUPP;
  // The kernel's copy is only extended, so the zeros take no memory.
  if (const long error =
          data_.resize(thread, opened, static_cast<std::uint64_t>(offset + length), true))
    return error;
  if (offset + length > opened.status().st_size &&
      ::ftruncate(opened.number(), offset + length) != 0)
    return -errno;
  touch(opened, scheduler_.wall());
  return 0;
}

}  // namespace faultline::sim::process
