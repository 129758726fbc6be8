// Capture: records a simulated world for a report, whatever system runs in it. It changes nothing of the run.
//
//   reports::Capture capture(world, {.decoder = decode});      // before the world runs
//   world.run_for(10s);
//   std::string html = reports::page_html({.name = "my log", .verdict = "failed", .headline = "7 is lost"}, capture.take());
//
// The simulator carries streams of bytes. A decoder tells where a message ends and what it says. Guide: docs/testing/reports.md.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>

#include "reports/page/diagram.h"
#include "sim/world.h"

namespace faultline::reports {

struct Decoded {
  std::size_t bytes = 0;  // that the message takes: at least one, and no more than there are
  Content content{};
};

/// Reads the first message of `pending`, the bytes of `flow` that were written and are not decoded yet. Returns: nothing if the
/// message is not complete. Each connection gets a copy of its own for both directions, so a decoder can remember requests.
using Decoder = std::function<std::optional<Decoded>(const sim::Flow& flow, Bytes pending)>;

/// For an unknown protocol: each write is a message, shown in hexadecimal.
std::optional<Decoded> decode_as_bytes(const sim::Flow& flow, Bytes pending);

struct CaptureOptions {
  Decoder decoder = decode_as_bytes;
  Time zero{};  // the time of the world from which those of the diagram count
  /// Whether a message that is sent at this time of the diagram is kept: those of a long run do not fit into memory.
  std::function<bool(Time)> keeps = [](Time) { return true; };
  /// Called for each message, kept or not, that a client has given up on: a request that arrives after the client has closed the
  /// connection or after a later request of its kind, and a response that has not arrived when the client closes the connection.
  /// Routine requests, their responses, and errors are left out.
  std::function<void(const Message& message, bool is_request)> on_abandoned{};
};

class Capture {
 public:
  explicit Capture(sim::World& world, CaptureOptions options = {});

  /// Lanes, messages, faults, and trace events above debug level. A node that accepted no connection is a client.
  /// It ends with the last of them. Requires: the world runs no more; it may be gone.
  Diagram take();

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the listeners in the world, so that either may be destroyed first
};

}  // namespace faultline::reports
