// The parts of TCP that only a supervised program can see or set: the kernel's timers, and the way
// in which a connection has ended. Only the simulator implements them. See tcp(7).
#pragma once

#include <cstdint>

#include "base/result.h"
#include "base/time.h"
#include "runtime/network.h"

namespace faultline {

/// The defaults are those of Linux.
struct TcpTimers {
  bool keeps_alive = false;  // SO_KEEPALIVE
  Duration idle = 7200s;     // TCP_KEEPIDLE
  Duration interval = 75s;   // TCP_KEEPINTVL
  int probes = 9;            // TCP_KEEPCNT
  Duration user_timeout{};   // TCP_USER_TIMEOUT. Zero stands for the limit of tcp_retries2.
};

enum class TcpBreak : std::uint8_t {
  reset,
  reset_after_end,  // The peer's end of stream had arrived before.
  timeout,
};

class TcpControl {
 public:
  virtual ~TcpControl() = default;

  /// A connection has no timers before the first call. After a timeout, reads and writes fail with
  /// connection_reset.
  virtual void set_timers(const TcpTimers& timers) = 0;
  /// Suspends until the connection breaks. Requires: no fiber reads. Errors: cancelled.
  virtual Result<> await_break() = 0;
  /// Requires: the connection has broken.
  virtual TcpBreak kind_of_break() const = 0;
  /// The close sends a reset, as with unread data. It also works while the process is being killed.
  virtual void reset_at_close() = 0;
};

/// A Stream that has a TcpControl, or wraps one that may.
class ControlledStream {
 public:
  virtual ~ControlledStream() = default;
  virtual TcpControl* tcp_control() = 0;
};

/// Returns: nullptr if the stream is not simulated.
inline TcpControl* tcp_control_of(Stream& stream) {
  auto* const controlled = dynamic_cast<ControlledStream*>(&stream);
  return controlled != nullptr ? controlled->tcp_control() : nullptr;
}

}  // namespace faultline
