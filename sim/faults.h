// FaultLog records every injected fault. Reports display the log, and checks use it to detect
// vacuous tests.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "sim/options.h"

namespace faultline::sim {

enum class FaultKind : std::uint8_t {
  crash,
  kill,
  pause,
  slow,
  wipe,
  partition,
  clog,
  stall,
  reset,
  half_open,
  refuse,
  rename_host,
  small_window,
  short_read,
  short_write,
  disk_stall,
  read_error,
  write_error,
  sync_error,
  metadata_error,
  no_space,
  lying_sync,
  lost_write,
  misdirected_write,
  latent_error,
  bit_rot,
  torn_page,
  lost_page,
  lost_name,
  lost_length,
  wall_step,
  drift,
  freeze,
  buggify,
};
inline constexpr std::size_t fault_kinds = static_cast<std::size_t>(FaultKind::buggify) + 1;

/// Returns the enumerator's name, except that `crash` is called "power_loss", as in scenario files.
std::string_view to_string(FaultKind kind);

struct FaultEvent {
  Time start;
  /// Equals `start` for an instantaneous fault, and no_deadline while the fault is active.
  Time end;
  FaultKind kind;
  NodeId node = no_node;
  NodeId peer = no_node;  // For a link fault, the node at the other end.
  std::string detail{};
};

/// When one direction between two machines was last in use. It shows whether a fault of that link
/// has met any traffic.
struct LinkUse {
  Time packet = Time::min();          // A packet was sent, or was due to arrive.
  Time short_transfer = Time::min();  // A read or a write was cut short.
};

class FaultLog {
 public:
  /// Records a fault. Returns: its index, for finish().
  std::size_t add(FaultEvent event) {
    ++counts_[static_cast<std::size_t>(event.kind)];
    events_.push_back(std::move(event));
    return events_.size() - 1;
  }
  void finish(std::size_t index, Time end) { events_[index].end = end; }
  /// Only counts a fault, for kinds that happen too often to be listed.
  void count(FaultKind kind) { ++counts_[static_cast<std::size_t>(kind)]; }

  const std::vector<FaultEvent>& events() const { return events_; }
  std::uint64_t count_of(FaultKind kind) const { return counts_[static_cast<std::size_t>(kind)]; }

 private:
  std::vector<FaultEvent> events_;
  std::array<std::uint64_t, fault_kinds> counts_{};
};

}  // namespace faultline::sim
