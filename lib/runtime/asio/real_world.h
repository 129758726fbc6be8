// RealWorld provides an Env that uses Boost.Asio's sockets, POSIX files and the machine's clocks.
//
// One thread runs the reactor and all fibers. File work, jobs and large transfers go to threads of
// their own (file_lane.h), so that neither a slow disk nor a busy peer holds up the others. The
// reactor is io_uring where the kernel has it and epoll elsewhere, chosen when the world is opened:
// docs/internals/design/runtime.md#the-real-backend.
//
// Several worlds may live in one process. This header names neither Asio nor io_uring, so that its
// users compile quickly.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "runtime/asio/trace_line.h"
#include "runtime/env.h"

namespace faultline {

enum class IoBackend : std::uint8_t {
  automatic,  // Selects io_uring if the kernel allows it, and otherwise epoll.
  uring,
  epoll,
};

struct RealOptions {
  IoBackend backend = IoBackend::automatic;
  std::string
      // The directory and its parents are created if they do not exist. If the path is empty, every
      // call on the disk fails with `unsupported`.
      data_directory;
  TraceLevel trace_level = TraceLevel::warning;
  /// Trace lines are appended to this file, or go to stderr if the path is empty.
  std::string trace_file;
  /// An extra delay for every sync, which imitates a slower disk in measurements.
  Duration sync_delay{};
  /// The limit applies to each kind of event, unless the level is debug.
  std::int64_t trace_lines_per_second = INT64_MAX;
  TraceFormat trace_format = TraceFormat::text;
};

class RealWorld {
 public:
  /// Errors: unsupported (the requested backend is not available), or an error from opening the
  /// data directory or the trace file.
  static Result<std::unique_ptr<RealWorld>> open(RealOptions options);
  /// Has threads for so many processors, instead of those that the process may use.
  static Result<std::unique_ptr<RealWorld>> open(RealOptions options, std::size_t processors);
  ~RealWorld();
  RealWorld(const RealWorld&) = delete;
  RealWorld& operator=(const RealWorld&) = delete;

  /// Returns the Env to pass to constructors. Calls that suspend work only inside run().
  Env& env();

  /// Opens an additional data directory, and creates it if needed. The disk has its own threads, so
  /// that a hanging disk does not block other disks. It lives as long as this world.
  /// Errors: any error from opening the directory.
  Result<Disk*> open_disk(const std::string& directory);

  /// Runs `main` as the first fiber. When it returns, all other fibers are cancelled and joined. If
  /// an exception, such as a failed test assertion, escapes any fiber, all fibers are cancelled and
  /// the exception is rethrown here. May be called repeatedly.
  void run(std::function<void(Env&)> main);

  /// Suspends until SIGINT or SIGTERM arrives. After the first call, these signals no longer end
  /// the process. A signal is queued if no fiber is waiting.
  /// Returns: the signal's number. Errors: timed_out, cancelled.
  Result<int> wait_signal(Time deadline = no_deadline);

  /// Returns "io_uring" or "epoll".
  std::string_view backend_name() const;

 private:
  struct Parts;
  explicit RealWorld(std::unique_ptr<Parts> parts);

  std::unique_ptr<Parts> parts_;
};

}  // namespace faultline
