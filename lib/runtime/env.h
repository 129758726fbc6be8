// `Env` is the seam between a node and the outside world: every interaction goes through it. Each
// node has one `Env`, which is passed to constructors. The simulator (sim/) and the real runtime
// (runtime/asio/) both implement it, and code cannot tell them apart. A class that only stores data
// should take Disk&, and a class that only waits should take Clock&. Take the whole `Env` only to
// pass it on.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/random.h"
#include "base/result.h"
#include "runtime/clock.h"
#include "runtime/disk.h"
#include "runtime/network.h"
#include "runtime/tasks.h"
#include "runtime/trace.h"

namespace faultline {

/// Cooperative fault injection, modelled on FoundationDB's BUGGIFY. Code marks a location where it
/// may do something legal but rare, such as sending a tiny batch. Buggify never fires outside the
/// simulator.
class Buggify {
 public:
  virtual ~Buggify() = default;
  /// Returns whether to take the rare path this time. `location` is a string literal that names the
  /// call site.
  virtual bool fires(std::string_view location) = 0;
  /// Like fires(), for a path that could prevent progress, and so ends with the run's faults. For
  /// example, each reload of a coordinator renews the session of a dead member.
  virtual bool fires_as_fault(std::string_view location) { return fires(location); }
};

/// Provides the random bytes and files that security code needs. Neither function suspends,
/// and a job may call fill().
class Secrets {
 public:
  static constexpr std::size_t file_bytes_max = 4 << 20;

  virtual ~Secrets() = default;
  /// Fills `bytes` with random bytes that a peer cannot predict, for keys, salts and nonces.
  /// Env::random is not fit for those.
  virtual void fill(MutableBytes bytes) = 0;
  /// Reads a file that a setting names, such as a key store. `path` is a path on the machine, not
  /// on the node's Disk.
  /// Errors: not_found, invalid_argument (not a regular file), too_large (over file_bytes_max), and
  /// any disk error.
  virtual Result<std::string> read_file(const std::string& path) = 0;
};

class Jobs;

struct Env {
  Clock& clock;
  Network& network;
  Disk& disk;
  RandomSource random;  // The source of this node's random streams.
  Tasks& tasks;
  Trace& trace;
  Buggify& buggify;
  Secrets& secrets;
  Jobs& jobs;  // See runtime/jobs.h.
};

}  // namespace faultline
