// Capture: records the events of a simulated world for a report. It works with any system, and does
// not affect the run.
//
//   reports::Capture capture(world, {.decoder = decode});      // before the world runs
//   world.run_for(10s);
//   std::string html = reports::render_report(
//       {.name = "my log", .verdict = "failed", .headline = "7 is lost"}, capture.take());
//
// The simulator carries streams of bytes. A decoder tells where a message ends and what it says.
// Guide: docs/guides/testing/reports.md.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>

#include "reports/html/diagram.h"
#include "sim/world.h"

namespace faultline::reports {

struct Decoded {
  /// The size of the message is at least 1, and at most the number of pending bytes.
  std::size_t bytes = 0;
  Content content{};
};

/// Decodes the first message in `pending`, which holds the undecoded bytes of `flow`. Returns
/// nothing if the message is incomplete. Each connection gets its own copy of the decoder, shared
/// by both directions, so a decoder can remember requests.
using Decoder = std::function<std::optional<Decoded>(const sim::Flow& flow, Bytes pending)>;

/// For an unknown protocol: each write is a message, shown in hexadecimal.
std::optional<Decoded> decode_as_bytes(const sim::Flow& flow, Bytes pending);

struct CaptureOptions {
  Decoder decoder = decode_as_bytes;
  Time zero{};  // The world time that the diagram shows as time zero.
  /// Decides whether to keep a message that is sent at this diagram time. The messages of a long
  /// run do not all fit into memory.
  std::function<bool(Time)> keeps = [](Time) { return true; };
  /// Called for each message that a client has abandoned, regardless of `keeps`. A request is
  /// abandoned if it arrives after the client has closed the connection, or after a later request
  /// of its kind. A response is abandoned if the client closes the connection before it arrives.
  /// Routine requests, their responses, and errors are excluded.
  std::function<void(const Message& message, bool is_request)> on_abandoned{};
  /// If true, take() leaves `Content::deferred` to its caller, who keeps the decoder's data alive.
  bool leaves_deferred = false;
};

class Capture {
 public:
  explicit Capture(sim::World& world, CaptureOptions options = {});

  /// Returns a diagram with the lanes, messages, faults, and trace events above debug level. The
  /// diagram ends with the last of them. A node that accepted no connection counts as a client.
  /// Requires: the world no longer runs; it may have been destroyed.
  Diagram take();

 private:
  struct State;
  /// The world's listeners share this state, so that the Capture and the world can be destroyed in
  /// either order.
  std::shared_ptr<State> state_;
};

}  // namespace faultline::reports
