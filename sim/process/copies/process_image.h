// ProcessImage is a started program as plain data: its memory, its descriptors, its threads and the
// files that it has written. It can be rebuilt in any container with the same options.
//
// The rebuilt process is a new one of the same executable. It makes the system calls that give it
// the state of the original, as CRIU's restorer does, and needs no privilege for that.
#pragma once

#include <sys/resource.h>

#include "sim/process/calls/handlers.h"
#include "sim/process/copies/changed_files.h"
#include "sim/process/copies/descriptor_image.h"
#include "sim/process/copies/memory_image.h"

namespace faultline::sim::process {

class ProcessImage {
 public:
  /// Requires: each thread that can run has stopped at a system call, and none waits for a file.
  /// Errors: unsupported, with the reason as a clause about the program.
  static Result<ProcessImage> take(Handlers& original);

  /// The process that restore() needs has to execute this file.
  const std::string& executable() const { return executable_; }
  /// Turns the only thread of `copy` into the program. Returns: the numbers to replace in
  /// the results of stat(2).
  /// Requires: that thread has just executed executable(), and has the id of the original.
  /// Errors: as take().
  Result<FileIds> restore(Handlers& copy) const;

  std::size_t bytes() const { return memory_.bytes() + files_.bytes(); }

 private:
  struct SavedThread {
    pid_t id = 0;  // In the container.
    std::string name;
    Tracee::State tracee;
    stack_t signal_stack{};
    Region robust_list{};
    Address cleared_at_exit = 0;
    Duration processor_time{};

    Time call_began{};
    bool has_waited = false;
    std::size_t progress = 0;
    std::optional<long> result{};
    std::optional<Wait> wait{};
  };
  /// The kernel's struct sigaction.
  using SignalAction = std::array<std::uint64_t, 4>;

  static Result<> check_simple(Handlers& original);
  static Result<SavedThread> save_thread(const Remote& thread);
  Result<> save_process(const Remote& leader);
  Result<> restore_process(const Remote& leader) const;
  Result<> make_threads(Handlers& copy, const Remote& leader) const;
  static Result<> restore_thread(const SavedThread& saved, const Remote& thread);

  std::string executable_;
  std::string directory_;
  std::uint64_t creation_mask_ = 0;
  std::array<rlimit, RLIM_NLIMITS> limits_{};
  std::map<int, SignalAction> actions_;
  Address vdso_ = 0;
  Duration processor_time_{};
  pid_t last_id_ = 0;  // The last one that the container has given out.

  std::vector<SavedThread> threads_;  // The leader is first.
  ChangedFiles files_;
  DescriptorImage descriptors_;
  MemoryImage memory_;
};

}  // namespace faultline::sim::process
