// All settings of a simulated world. Probabilities are exact fractions and times are integer
// nanoseconds, so no decision depends on floating-point arithmetic.
//
// The defaults give a fault-free world: a fast network, healthy disks and exact clocks. Faults are
// added by a scenario, by swarm sampling, or by hand through World.
#pragma once

#include <cstdint>

#include "base/random.h"
#include "base/strong.h"
#include "base/time.h"
#include "runtime/trace.h"

namespace faultline::sim {

using NodeId = Strong<struct NodeIdTag, std::uint32_t>;
/// Stands for "no node" in fault events.
inline constexpr NodeId no_node{UINT32_MAX};

/// A random duration, which is `min` plus an exponentially distributed time with the given mean,
/// limited to `max`.
struct Delay {
  Duration min{};
  Duration mean_extra{};
  Duration max = Duration::max();

  Duration sample(RandomStream& random) const {
    if (mean_extra == Duration{}) return min;
    const Duration extra = random.exponential(mean_extra);
    return extra > max - min ? max : min + extra;
  }
};

/// One direction of the network between two nodes.
struct LinkOptions {
  Delay latency{100us, 100us, 10ms};
  /// All connections in this direction share the bandwidth. 0 means unlimited.
  std::uint64_t bytes_per_second = 0;
  /// The maximum number of bytes that are written but not yet read by the peer.
  std::uint32_t window_bytes = 16 * 1024;
  /// The chance that a connection has a slow receiver, with a window of small_window_bytes.
  Ratio small_window{};
  std::uint32_t small_window_bytes = 512;

  Ratio short_read{};   // The chance that a read returns only part of the available bytes.
  Ratio short_write{};  // The chance that a write accepts only part of its bytes.
  Ratio stall{};        // The chance that a write arrives late, as after a retransmission.
  Delay stall_time{200ms, 400ms, 5s};
  Ratio reset{};      // The chance that a write breaks the connection.
  Ratio half_open{};  // The chance that the network silently drops the connection after a write.
  Ratio refuse{};     // The chance that a connection is refused although there is a listener.
};

struct DiskOptions {
  std::uint64_t capacity_bytes = 0;  // 0 means unlimited.
  Delay read_time{20us, 30us, 10ms};
  Delay write_time{5us, 5us, 10ms};  // The time of a write into the page cache.
  Delay sync_time{100us, 400us, 50ms};
  Delay metadata_time{10us, 20us, 10ms};
  std::uint64_t bytes_per_second = 0;  // The bandwidth of reads and writes. 0 means unlimited.
  Duration write_back_after = 30s;     // This models vm.dirty_expire_centisecs (see write_back.cc).
  /// With a journal, as on ext4, name changes reach the disk in order, and each sync makes all of
  /// them durable. POSIX promises neither.
  bool has_journal = false;

  Ratio stall{};  // The chance that an operation is delayed by stall_time.
  Delay stall_time{100ms, 900ms, 10s};
  Ratio read_error{};   // The chance that a read fails with io_error.
  Ratio write_error{};  // The chance that a write fails after writing any part of its bytes.
  Ratio sync_error{};   // The chance that a file sync fails (the fsync trap).
  /// The chance that a directory sync fails, which makes the disk read-only.
  Ratio sync_dir_error{};
  Ratio metadata_error{};  // The chance that a name change fails, which makes the disk read-only.
  Ratio lying_sync{};      // The chance that a sync claims success and does nothing.
  Ratio lost_write{};      // The chance that a sync skips a page but claims to have written it.
  /// The chance that a sync writes a page over another page of the same file.
  Ratio misdirected_write{};
  /// The chance that a synced page is unreadable once it leaves the page cache.
  Ratio latent_error{};
  /// The chance that a full disk accepts a write, and fails the next sync instead.
  Ratio late_no_space{1, 4};
};

/// How the name servers behave for one node (World::set_dns_record()).
struct DnsOptions {
  Duration latency{};      // The time that a lookup takes.
  bool is_silent = false;  // If true, a lookup fails after `latency`.
  bool is_stale = false;   // If true, the node does not see the records that change from now on.
};

struct ClockOptions {
  Duration wall_offset{};
  /// The drift applies to both clocks. A positive value makes them run fast.
  std::int32_t drift_ppm = 0;
};

/// Sets the fraction of env.buggify.fires() call sites that are active in a run, and how often an
/// active site fires.
struct BuggifyOptions {
  Ratio site_enabled{0, 1};
  Ratio fires{1, 20};
};

/// Selects the trace events that stay in memory. The hash always covers all events.
enum class TraceKeep : std::uint8_t {
  none,
  last,  // Only the most recent events are kept, for the report of a failure.
  all,
};

struct Options {
  std::uint64_t seed = 1;
  WallTime wall_start = WallTime(1'700'000'000s);  // The wall-clock time at virtual time zero.
  LinkOptions link{};
  LinkOptions loopback{.latency = {5us, 5us, 100us}};
  DiskOptions disk{};
  BuggifyOptions buggify{};
  /// If true, the next ready fiber is chosen at random instead of first in, first out.
  bool random_schedule = false;
  /// The time that one processor turn costs a node, for each unit of slowness above 1.
  Duration turn_time = 100us;
  TraceLevel trace_level = TraceLevel::debug;
  TraceKeep trace_keep = TraceKeep::last;
  std::size_t trace_window = 8192;  // The number of events that TraceKeep::last keeps.
};

}  // namespace faultline::sim
