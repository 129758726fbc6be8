// All settings of a simulated world. A probability is an exact fraction, a time is integer nanoseconds: no
// floating point decides anything.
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

/// How long something takes: `min`, plus an exponentially distributed extra of the given mean, never more than `max`.
struct Delay {
  Duration min{};
  Duration mean_extra{};
  Duration max = Duration::max();

  Duration draw(RandomStream& random) const {
    if (mean_extra == Duration{}) return min;
    const Duration extra = random.exponential(mean_extra);
    return extra > max - min ? max : min + extra;
  }
};

/// One direction of the network between two nodes.
struct LinkOptions {
  Delay latency{100us, 100us, 10ms};
  std::uint64_t bytes_per_second = 0;  // shared by all connections of the direction; 0 is unlimited
  /// The maximum number of bytes that are written but not yet read by the peer.
  std::uint32_t window_bytes = 16 * 1024;
  /// The chance that a connection has a slow receiver, with a window of small_window_bytes.
  Ratio small_window{};
  std::uint32_t small_window_bytes = 512;

  Ratio short_read{};   // chance that a read returns only part of the available bytes
  Ratio short_write{};  // chance that a write accepts only part of its bytes
  Ratio stall{};        // chance that a write arrives late, as after a lost and retransmitted packet
  Delay stall_time{200ms, 400ms, 5s};
  Ratio reset{};      // chance that a write breaks the connection
  Ratio half_open{};  // chance that the network silently forgets the connection after a write
  Ratio refuse{};     // chance that a connection attempt is refused although there is a listener
};

struct DiskOptions {
  std::uint64_t capacity_bytes = 0;  // 0 is unlimited
  Delay read_time{20us, 30us, 10ms};
  Delay write_time{5us, 5us, 10ms};  // into the page cache
  Delay sync_time{100us, 400us, 50ms};
  Delay metadata_time{10us, 20us, 10ms};
  std::uint64_t bytes_per_second = 0;  // limits reads and writes; 0 is unlimited
  Duration write_back_after = 30s;     // vm.dirty_expire_centisecs: see write_back.cc
  /// As on ext4: changes of names reach the disk in their order, and each sync makes them all durable. POSIX promises neither.
  bool has_journal = false;

  Ratio stall{};  // chance that an operation takes stall_time longer
  Delay stall_time{100ms, 900ms, 10s};
  Ratio read_error{};         // chance that a read fails with io_error
  Ratio write_error{};        // chance that a write fails after writing any part of its bytes
  Ratio sync_error{};         // chance that a file sync fails: the fsync trap
  Ratio sync_dir_error{};     // chance that a directory sync fails; the disk becomes read-only
  Ratio metadata_error{};     // chance that a change of names fails; the disk becomes read-only
  Ratio lying_sync{};         // chance that a sync claims success and does nothing
  Ratio lost_write{};         // chance that a sync skips a page but claims to have written it
  Ratio misdirected_write{};  // chance that a sync writes a page over another of the same file
  Ratio latent_error{};       // chance that a synced page is unreadable once it leaves the page cache
  /// The chance that a full disk accepts a write, and fails the next sync instead.
  Ratio late_no_space{1, 4};
};

struct ClockOptions {
  Duration wall_offset{};
  std::int32_t drift_ppm = 0;  // applies to both clocks; positive means fast
};

/// Sets the fraction of env.buggify.fires() call sites that are active in a run, and how often an
/// active site fires.
struct BuggifyOptions {
  Ratio site_enabled{0, 1};
  Ratio fires{1, 20};
};

/// Which trace events stay in memory; the hash covers all of them in any case.
enum class TraceKeep : std::uint8_t {
  none,
  last,  // only the most recent events, for the report of a failure
  all,
};

struct Options {
  std::uint64_t seed = 1;
  WallTime wall_start = WallTime(1'700'000'000s);  // virtual time zero
  LinkOptions link{};
  LinkOptions loopback{.latency = {5us, 5us, 100us}};
  DiskOptions disk{};
  BuggifyOptions buggify{};
  /// If true, the next ready fiber is chosen at random instead of first in, first out.
  bool random_schedule = false;
  Duration turn_time = 100us;  // what one turn of the processor costs a node, per unit of slowness above one
  TraceLevel trace_level = TraceLevel::debug;
  TraceKeep trace_keep = TraceKeep::last;
  std::size_t trace_window = 8192;  // events, for TraceKeep::last
};

}  // namespace faultline::sim
