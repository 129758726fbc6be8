// The state of one simulated TCP connection: two halves, one per machine, and two pipes, one per
// direction.
//
// A pipe is a byte queue with three positions, taken <= arrived <= written. The reader has consumed
// the bytes up to `taken` and may read up to `arrived`. The remaining bytes are in flight, as
// segments that arrive in order. The writer may be at most one window ahead of `acknowledged`,
// which tracks `taken` unless the reverse link is blocked.
//
// A connection keeps its pool slot until both machines have dropped it and nothing is in flight.
// The slot is then reused with a new generation, so that stale events can be recognised.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "base/result.h"
#include "runtime/fiber.h"
#include "runtime/network.h"
#include "runtime/tcp_control.h"
#include "sim/options.h"
#include "sim/ring.h"

namespace faultline::sim {

struct Link;
class SimListener;

struct Segment {
  enum class Kind : std::uint8_t { data, end_of_stream, reset };

  std::uint64_t end = 0;  // For a data segment, the stream position after its last byte.
  Time arrives{};
  Kind kind = Kind::data;
  bool injected = false;  // Whether the segment is a reset that the simulator injected.
};

/// Each kind of random choice has its own stream, so that disabling one kind of fault does not
/// change the choices of another.
struct PipeRandom {
  RandomStream latency;
  RandomStream short_read;
  RandomStream short_write;
  RandomStream stall;
  RandomStream reset;
  RandomStream half_open;
  RandomStream retransmission;
};

struct Pipe {
  std::uint64_t readable() const { return arrived - taken; }
  std::uint64_t free_bytes() const {
    const std::uint64_t ahead = written - acknowledged;
    return ahead < window ? window - ahead : 0;
  }

  Link* link = nullptr;
  std::uint32_t window = 0;
  std::uint64_t written = 0;
  std::uint64_t arrived = 0;
  std::uint64_t taken = 0;
  std::uint64_t acknowledged = 0;
  bool ended = false;         // Whether the end of the stream has arrived.
  bool delivery_due = false;  // Whether a deliver event is in the queue.
  /// Whether the bytes on the wire are waiting for the link or for the receiving machine.
  bool held = false;
  bool acknowledgement_held = false;
  std::uint32_t holds = 0;  // The number of holds that delay the pipe's segments (hold.h).
  Time last_arrival{};
  Fiber* reader = nullptr;  // The fiber suspended in a read, if any.
  Fiber* writer = nullptr;
  Ring<Segment> segments;
  ByteRing bytes;
  PipeRandom random;
};

/// The state of a half that has the kernel's timers (tcp_timers.cc).
struct TimedHalf {
  TcpTimers timers{};
  Time heard_at{};                      // When a segment or an acknowledgement last arrived.
  Time unanswered_since = no_deadline;  // Since when a segment waits for its acknowledgement.
  Time blocked_since = no_deadline;     // Since when the writer waits for the window.
  Time probed_at{};
  int probes = 0;                // The unanswered probes of keep-alive.
  Time armed_for = no_deadline;  // An event for another time is void.
  bool has_given_up = false;     // The half is broken, and has sent no reset.
};

struct Half {
  bool has_timed_out() const { return timed && timed->has_given_up; }

  NodeId host = no_node;
  Endpoint local{};
  bool attached = false;  // Whether a Stream or a listener's queue holds this half.
  Time closed_at = no_deadline;
  /// Whether the machine has no state for this connection any more: it lost power, or gave up on
  /// the bytes of a closed socket.
  bool machine_lost = false;
  bool broken = false;    // Whether either side has reset the connection.
  bool aborted = false;   // Whether this half's own Stream has reset the connection.
  bool injected = false;  // Whether an injected fault broke the connection.
  bool write_shut = false;
  bool resets_at_close = false;
  std::optional<TimedHalf> timed{};
};

struct Connection {
  enum class Phase : std::uint8_t { connecting, refused, accepted, established };

  std::uint32_t slot = 0;
  std::uint32_t generation = 0;
  std::uint32_t serial = 0;  // This number identifies the connection in the trace.
  bool in_use = false;
  /// The network has forgotten the connection: nothing arrives any more, and neither side gets an
  /// error.
  bool forgotten = false;
  Phase phase = Phase::connecting;
  std::uint8_t attempts = 0;
  std::uint8_t connect_events = 0;  // The number of connect events in the queue.
  Errc failure = Errc::none;
  bool failure_injected = false;
  Fiber* connector = nullptr;
  std::array<Half, 2> half;  // half[0] is the client.
  std::array<Pipe, 2> pipe;  // pipe[i] leads from half[i] to the other half.
};

}  // namespace faultline::sim
