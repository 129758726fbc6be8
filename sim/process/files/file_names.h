// FileNames: the calls that open files or change names. They give files simulated times, keep the
// data directory and the simulated disk in step, and let the two ends of a named pipe wait for each
// other.
#pragma once

#include "sim/process/files/data_directory.h"

namespace faultline::sim::process {

class FileNames {
 public:
  FileNames(Scheduler& scheduler, Container& container, DataDirectory& data)
      : scheduler_(scheduler), container_(container), data_(data) {}

  Outcome openat(Thread& thread, int directory, Address path, int flags);
  Outcome mkdirat(Thread& thread, int directory, Address path);
  Outcome mknodat(Thread& thread, int directory, Address path, mode_t mode);
  Outcome symlinkat(Thread& thread, Address target, int directory, Address path);
  Outcome linkat(Thread& thread, int from_directory, Address from, int to_directory, Address to,
                 int flags);
  Outcome unlinkat(Thread& thread, int directory, Address path, int flags);
  Outcome renameat2(Thread& thread, int from_directory, Address from, int to_directory, Address to,
                    unsigned flags);
  Outcome utimensat(Thread& thread, int directory, Address path, Address times, int flags);
  Outcome truncate(Thread& thread, Address path, off_t size);
  Outcome ftruncate(Thread& thread, int file, off_t size);
  Outcome fallocate(Thread& thread, int file, int mode, off_t offset, off_t length);

  // The older forms, which not every architecture has.
  Outcome open(Thread& thread, Address path, int flags) {
    return openat(thread, AT_FDCWD, path, flags);
  }
  Outcome creat(Thread& thread, Address path) {
    return open(thread, path, O_WRONLY | O_CREAT | O_TRUNC);
  }
  Outcome mkdir(Thread& thread, Address path) { return mkdirat(thread, AT_FDCWD, path); }
  Outcome mknod(Thread& thread, Address path, mode_t mode) {
    return mknodat(thread, AT_FDCWD, path, mode);
  }
  Outcome symlink(Thread& thread, Address target, Address path) {
    return symlinkat(thread, target, AT_FDCWD, path);
  }
  Outcome link(Thread& thread, Address from, Address to) {
    return linkat(thread, AT_FDCWD, from, AT_FDCWD, to, 0);
  }
  Outcome unlink(Thread& thread, Address path) { return unlinkat(thread, AT_FDCWD, path, 0); }
  Outcome rmdir(Thread& thread, Address path) {
    return unlinkat(thread, AT_FDCWD, path, AT_REMOVEDIR);
  }
  Outcome rename(Thread& thread, Address from, Address to) {
    return renameat(thread, AT_FDCWD, from, AT_FDCWD, to);
  }
  Outcome renameat(Thread& thread, int from_directory, Address from, int to_directory, Address to) {
    return renameat2(thread, from_directory, from, to_directory, to, 0);
  }

 private:
  FileName name_at(const Thread& thread, int directory, Address path) const;
  void note_change(const Descriptor& file);
  void note_change(const FileName& name);
  long create(Thread& thread, const FileName& name, mode_t type);
  long resize(Thread& thread, const Descriptor& file, off_t size, bool takes_space);
  Outcome open_pipe(Thread& thread, const Descriptor& pipe, int directory, Address path, int flags);
  void meet_pipe_partners(const Descriptor& pipe, int access);

  Scheduler& scheduler_;
  Container& container_;
  DataDirectory& data_;
};

}  // namespace faultline::sim::process
