// Machine: runs an unmodified Linux program on a node of the simulated world. This is the public
// interface of sim/process.
//
// Example:
// const auto machine = TRY(Machine::supervised(options));
// world.add_node("app-0", {"app-0"}, [&](Env& env) { (void)machine->run(env, print_line); });
//
// The program gets its clocks, random bytes and TCP connections from the node's Env, so every fault
// of the node affects it. Its files last as long as the Machine, and no other program sees them.
// docs/internals/supervisor.md explains how that works.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "runtime/env.h"
#include "sim/process/lateness.h"

namespace faultline::sim::process {

struct Command {
  std::vector<std::string> arguments;  // The first argument is looked up in PATH.
  /// NAME=VALUE overrides the environment of this process, and NAME alone removes the variable.
  std::vector<std::string> environment{};
  /// If this is empty, the command uses the working directory of this process.
  std::string directory{};
  bool inherits_environment = true;  // Otherwise `environment` has all variables.
};

/// The paths that a program sees.
inline constexpr const char* shared_directory = "/dev/shm";
inline constexpr const char* data_directory = "/dev/shm/data";
inline constexpr const char* files_directory = "/dev/shm/files";

struct MachineOptions {
  Command command;
  /// The names that the program can resolve. Machines with the same list agree on their addresses.
  std::vector<std::string> hosts;
  std::size_t own_host = 0;  // This machine's index in `hosts`.
  /// The contents of the files in `files_directory`, by name. A name with a slash is a path, and
  /// hides the real file at that path.
  std::map<std::string, std::string> files{};
  /// Real directories that the program can read in `files_directory`, by their name there. A
  /// relative path starts at the command's directory.
  std::map<std::string, std::string> mounts{};
  /// Whether `data_directory` exists. It is the node's disk (data_directory.h).
  bool has_disk = false;
  /// The user that the program appears to run as (container/users.h). If empty, it is the real
  /// user.
  std::string user{};
  /// The loopback addresses on which a real-time machine listens. Each address leads to the
  /// simulated host with the same name.
  std::vector<Endpoint> served{};
  /// If set, the program begins only at a next_start_time(). Until it first uses the network, its
  /// random bytes and its schedule come from this seed and not from the world's. Such a start can
  /// be copied (copies.h). Requires: the machine has no disk.
  std::optional<std::uint64_t> start_seed{};
  /// A start that takes less processor time is not copied. A copy of a small program takes about a
  /// third of the default.
  Duration copied_start_min = 100ms;
  /// If set, each restart sees the clocks of a machine that has booted at the last full hour, so
  /// that it is the same in many runs. Its wall clock is stepped forward when the start ends.
  bool shares_restarts = false;
  /// How long a thread may compute without a system call, or sleep in a call that the supervisor
  /// does not see, before that ends the program. This is real time, and not virtual time.
  Duration watchdog_timeout = 10s;
  /// If set, a thread that computes for `watchdog_timeout` does not end the program, but is
  /// preempted. See MachineNotes::was_preempted.
  bool may_be_preempted = false;
  bool notes_reads = false;   // Whether MachineNotes::read_paths is kept.
  bool traces_calls = false;  // Each call that the supervisor serves becomes an event of the trace.
};

/// Returns the first half second at or after `time`. So a restart has the same time in many runs.
inline Time next_start_time(Time time) {
  return Time(
      std::chrono::ceil<std::chrono::duration<std::int64_t, std::ratio<1, 2>>>(time - Time{}));
}

enum class Output : std::uint8_t { standard, error };
/// Receives each line that the program prints, without the newline and without escape sequences.
using OnLine = std::function<void(Output output, std::string_view line)>;

struct Exit {
  int status = 0;
  int signal = 0;  // The signal that killed the program, or 0 if the program exited with `status`.

  bool succeeded() const { return status == 0 && signal == 0; }
};

/// A fault of the disk that has reached a process. What a power loss does to unsynced data is none.
struct MetDiskFault {
  enum class Kind : std::uint8_t {
    error,     // A call or a mapped page has failed with `error`, or statfs() showed no space.
    damage,    // The process has read, mapped or sent damaged bytes, or opened a shortened file.
    missing,   // A lying sync or a replaced disk has taken the file, and it is still missing.
    repaired,  // It had met a missing or shortened file, and made or extended it at `last`.
  };

  Kind kind = Kind::error;
  std::string path;        // It is relative to the data directory, which itself is "".
  int error = 0;           // EIO, ENOSPC or EROFS.
  Time last{};             // When the process last met it, on the node's monotonic clock.
  bool is_mapped = false;  // The damaged bytes are mapped, so it can read them at any time.
};

/// The supervisor's observations, accumulated over all starts of the program.
struct MachineNotes {
  std::uint64_t written_bytes = 0;  // The number of bytes written to the data directory.
  /// How often a power loss has changed a file outside the data directory.
  std::uint64_t outside_losses = 0;
  std::set<std::string> refused_calls{};  // These system calls are not simulated, and have failed.
  /// The names that the program failed to resolve, and the unknown addresses that it tried to
  /// connect to.
  std::set<std::string> unknown_hosts{};
  /// The most recent damage to its files that was found at a start of the program, such as
  /// "log/1 had 512 bytes instead of 700".
  std::vector<std::string> damage{};
  /// What the running or the last process has met, once for each kind, path and error. Each run()
  /// and exec() begins with an empty list.
  std::vector<MetDiskFault> met_disk_faults{};
  bool was_preempted = false;  // That happened in real time, so the run does not repeat.
  /// The calls that were served in the longest start, if that left a single process.
  std::uint64_t start_calls = 0;
  /// The files that any command has opened or tried to open only for reading, or has read from.
  /// Only a machine with a `start_seed` or with `notes_reads` has them.
  std::set<std::string> read_paths{};
};

class FileWatcher;
class Inspector;

class Machine {
 public:
  /// Creates a machine whose program runs in virtual time, one thread at a time. The same seed
  /// gives the same run.
  /// Errors: unsupported, with the fix, if the host refuses a facility; not_found if the
  /// directory or user does not exist.
  static Result<std::unique_ptr<Machine>> supervised(MachineOptions options);
  /// A machine whose program is an ordinary child of this process. It isolates neither the network
  /// nor files, and its runs do not repeat. Errors: address_in_use.
  static Result<std::unique_ptr<Machine>> in_real_time(MachineOptions options);

  virtual ~Machine() = default;

  /// Starts the program, and returns when its first process has exited. Any remaining processes are
  /// then killed, as they are when the node is killed. Requires: called from a fiber of the node,
  /// and not concurrently.
  /// Errors: not_found (the program cannot be started), unsupported (it waits in a way that cannot
  /// be simulated), timed_out (it computes endlessly).
  virtual Result<Exit> run(Env& env, const OnLine& on_line) = 0;
  /// Runs another command in the program's container, as `docker exec` does. The command's
  /// environment variables are added to the program's. Unless the machine has a disk, the command
  /// may run concurrently with the program, and on another node. Errors: as run(); unsupported in
  /// real time.
  virtual Result<Exit> exec(Env& /*env*/, const Command& /*command*/, const OnLine& /*on_line*/) {
    return Error(Errc::unsupported, "in real time no other command runs beside the program");
  }

  /// The next run() tells `watcher` of its changes to files. In real time this does nothing.
  /// Requires: the machine has no disk, and the watcher outlives that run().
  virtual void watch_files(FileWatcher& /*watcher*/) {}

  /// Removes a file that the program has written to `shared_directory`. Returns up to `bytes_max`
  /// bytes of its content, or an empty string if it does not exist.
  virtual std::string take_file(const std::string& /*name*/, std::size_t /*bytes_max*/) {
    return {};
  }

  /// Replaces a file in `shared_directory`. Errors: unsupported in real time; io_error.
  virtual Result<> put_file(const std::string& /*name*/, std::string_view /*content*/) {
    return Error(Errc::unsupported, "in real time the program has the machine's own files");
  }

  /// Copies the file or the directory `path` out of the machine, to `target`. A relative path
  /// starts at the program's directory, and its last part may have wildcards. Symbolic links are
  /// left out. Returns: the number of files. Errors: too_large, beyond `bytes_max`; io_error.
  virtual Result<std::size_t> copy_out(const std::string& /*path*/, const std::string& /*target*/,
                                       std::uint64_t /*bytes_max*/) {
    return Error(Errc::unsupported, "in real time the program has the machine's own files");
  }

  /// Sends `signal` to each process of the program that has a handler for it. Returns: whether
  /// there is such a process.
  virtual bool signal_handlers(int /*signal*/) { return false; }

  /// Returns: nullptr unless the machine is supervised.
  virtual Inspector* inspector() { return nullptr; }

  /// Sends SIGTERM to the program's first process, if it runs.
  virtual void terminate() = 0;
  /// Sets the program's monotonic clock forward, and fires the timers that are then due. The wall
  /// clock belongs to the node. In real time this does nothing.
  virtual void skip_time(Duration /*step*/) {}
  /// While this is on, no timer wakes the running process. The network and signals still do, and
  /// the timers that are due then fire too. In real time this does nothing.
  virtual void hold_timers(bool /*is_on*/) {}
  /// Returns the threads of the running process that have had a turn in the last `within`. In real
  /// time there are none.
  virtual std::vector<ThreadName> threads_at_work(Duration /*within*/) { return {}; }
  /// Begins a lateness, or ends the one with this id. It also ends with the process.
  virtual void set_lateness(const std::string& /*id*/,
                            const std::optional<Lateness>& /*lateness*/) {}
  /// Discards all files that the program has written, so that it next starts in a fresh container.
  /// Errors: unsupported in real time; as supervised().
  virtual Result<> erase_files() {
    return Error(Errc::unsupported, "in real time the program has the machine's own files");
  }
  /// Sets whether the program can resolve the names of the other hosts. While it cannot,
  /// each `on_miss` given since then is called whenever it asks for one of them.
  /// Errors: unsupported in real time; io_error.
  virtual Result<> set_resolvable(bool /*resolvable*/, std::function<void()> /*on_miss*/ = {}) {
    return Error(Errc::unsupported, "in real time the program has the machine's own resolver");
  }
  virtual MachineNotes notes() const { return {}; }
  /// Slows the world to the pace of the wall clock. In real time, this function must run on a node
  /// that is exempt from faults.
  virtual void keep_pace(Env& /*env*/) {}
};

/// Returns the manual page that says how each system call is treated.
std::string system_calls_as_markdown();

}  // namespace faultline::sim::process
