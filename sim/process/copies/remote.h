// Remote is a stopped thread that makes system calls for the code that saves or rebuilds its
// process.
#pragma once

#include <map>
#include <string>

#include "sim/process/container/container.h"
#include "sim/process/thread.h"

namespace faultline::sim::process {

/// `reason` completes the sentence "The program starts cold, because ...".
inline Error not_copied(std::string reason) { return {Errc::unsupported, std::move(reason)}; }

/// Returns whether a path in /proc belongs to a file without a name.
inline bool is_deleted_path(std::string_view path) { return path.ends_with(" (deleted)"); }

/// Maps the numbers of a copy's files to those that the original has seen.
struct FileIds {
  std::map<dev_t, dev_t> devices;
  std::map<std::pair<dev_t, ino_t>, ino_t> inodes;  // Only those of open and of mapped files.
};

/// A file that the original has used, and that has to be the same for a copy.
struct FileVersion {
  std::string path;
  dev_t device = 0;
  ino_t inode = 0;
  off_t size = 0;
  std::time_t modified = 0;
};

class Remote {
 public:
  Remote(Thread& thread, const Container& container) : thread_(thread), container_(container) {}

  Thread& thread() const { return thread_; }
  Tracee& tracee() const { return thread_.tracee; }
  const Container& container() const { return container_; }
  Address scratch() const { return thread_.process->scratch(); }
  Descriptor borrow(long number) const { return thread_.process->borrow(number); }

  /// Makes a system call. Errors: unsupported, with the call and its errno.
  template <class... Values>
  Result<long> call(long number, Values... values) const {
    return checked(number, tracee().call(number, values...));
  }
  /// Both put a value into the scratch memory, and return its address.
  template <class T>
  Address put(const T& value) const {
    tracee().put(scratch(), value);
    return scratch();
  }
  Address put_text(const std::string& text) const;
  template <class T>
  T get() const {
    return tracee().get<T>(scratch()).value();
  }

  // These take the name of a file in the thread's folder of /proc.
  Descriptor proc_file(const std::string& name) const;
  std::string proc_text(const std::string& name) const;
  std::string proc_link(const std::string& name) const;

  FileVersion version_of(const std::string& path) const;
  /// Opens the file in the process. Errors: unsupported, also if the file has changed.
  Result<long> open(const FileVersion& file, int flags, FileIds& ids) const;

 private:
  static Result<long> checked(long number, long result);
  std::string proc_path(const std::string& name) const;

  Thread& thread_;
  const Container& container_;
};

/// Returns the number after `label` in a text of /proc, or 0 if there is none.
std::uint64_t number_after(std::string_view label, const std::string& text, int base);

}  // namespace faultline::sim::process
