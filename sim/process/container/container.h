// `Container` owns the namespaces of a supervised program, and the init process that keeps them
// alive.
//
//   user      gives an ordinary user the right to make the others (users.h)
//   PID       gives the same process ids in each run. All processes die with the first one, which
//             dies with Faultline
//   mount     sends the program's changes of files to memory (private_files.h)
//   network   has no device but the loopback, so nothing reaches a real network
//   UTS       has the node's host name
//   IPC       is new at each start, as in Docker
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/process/files/stored_files.h"
#include "sim/process/machine.h"
#include "sim/process/terminal.h"
#include "sim/process/tracing/tracer_settings.h"

namespace faultline::sim::process {

inline constexpr int container_namespaces =
    CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWUTS;

/// The change that a call is making to the data directory. The simulated disk makes it first, and
/// the kernel's copy follows. If the process ends in between, the two differ at the next start.
/// That difference is no damage.
struct UnfinishedChange {
  /// The paths that the call creates, renames or removes. Anything at or below them may differ.
  std::vector<std::string> paths{};
  /// The file that the call writes or resizes, as its inode in the kernel's copy.
  ino_t file = 0;
  /// The call writes the bytes from `begin` up to, but not including, `end`.
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  /// The call may leave the file with any size from `size_min` to `size_max`.
  std::uint64_t size_min = 0;
  std::uint64_t size_max = 0;
};

class Container {
 public:
  explicit Container(MachineOptions options) : options_(std::move(options)) {}
  /// Requires: all processes of spawn() have been reaped.
  ~Container();
  Container(const Container&) = delete;
  Container& operator=(const Container&) = delete;

  /// Returns the same errors as Machine::supervised().
  Result<> open();
  /// Creates a process that will execute `other` or, if that is null, the machine's command. The
  /// process is traced, and stopped before its first instruction.
  /// Errors: resource_exhausted; too_large.
  Result<pid_t> spawn(const Command* other);

  /// Both use up process ids, and return the last one. After a round id the next process has the
  /// same id in many runs. Errors: resource_exhausted.
  Result<pid_t> skip_ids_through(pid_t last);
  Result<pid_t> skip_to_round_id() { return skip_ids_through(0); }

  /// Notes that a program may have changed the file, or the directory's list of files.
  void note_change(std::string path);
  /// See MachineNotes::read_paths.
  void note_read(const std::string& path);

  /// See the functions of Machine with these names.
  Result<> put_file(const std::string& name, std::string_view content) const;
  std::string take_file(const std::string& name, std::size_t bytes_max) const;
  void note_unknown_host(std::string host);
  /// Rewrites /etc/hosts, with or without the other hosts. Errors: io_error.
  Result<> set_resolvable(bool resolvable, std::function<void()> on_miss);

  const MachineOptions& options() const { return options_; }
  /// Returns the program's root directory, which is opened with O_PATH.
  const Descriptor& root() const { return root_; }
  const Descriptor& vdso_file() const { return vdso_file_; }
  /// Returns the socket that sends IPv4 packets into the container's network.
  const Descriptor& raw_socket() const { return raw_socket_; }
  /// Returns whether the real kernel supports IPv6.
  static bool has_ipv6();
  /// Returns which of the program's outputs `device` is, or nothing for any other device.
  std::optional<Output> output_of(dev_t device) const;
  std::string path_of(Output output) const;

  StoredFiles stored;
  UnfinishedChange unfinished_change;
  /// See note_change(). Only a machine with a `start_seed` has them.
  std::set<std::string> changed_paths;
  bool has_untracked_changes = false;
  bool is_at_file_change = false;  // A FileWatcher holds the program.
  MachineNotes notes;
  Duration skipped_time{};  // See Machine::skip_time().

 private:
  Result<> start_init();
  [[noreturn]] void serve_as_init(int requests) const;
  Result<> set_up_namespaces() const;

  MachineOptions options_;
  std::shared_ptr<TracerSettings> tracer_;
  Terminal output_;
  Terminal errors_;
  /// The socket to the init process. The first message reports that the user ids are mapped. Each
  /// later message requests a new process.
  Descriptor requests_;
  Descriptor root_;
  Descriptor vdso_file_;
  Descriptor raw_socket_;
  pid_t init_ = -1;
  std::vector<std::function<void()>> on_miss_;  // See Machine::set_resolvable().
};

}  // namespace faultline::sim::process
