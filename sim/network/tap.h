// A Tap shows an observer data that the trace only hashes: the bytes on every connection, the
// state of a node between its turns, and the files that a power loss has damaged.
//
// A tap changes nothing: it adds no event and consumes no random number, so a run has the same hash
// with and without a tap.
#pragma once

#include <cstdint>
#include <functional>

#include "base/bytes.h"
#include "sim/disk/file_loss.h"
#include "sim/options.h"

namespace faultline::sim {

/// One direction of a connection.
struct Flow {
  std::uint32_t connection = 0;  // The connection's number in the trace.
  std::uint16_t port = 0;        // The port on which the connection was accepted.
  bool to_server = false;
  NodeId from = no_node;
  NodeId to = no_node;
};

/// The observer's callbacks. Each is optional, and must not change the world.
struct Tap {
  std::function<void(const Flow& flow, Bytes bytes)> on_write{};
  /// Like on_write, for what the side that has connected sends. It may schedule later work, so that
  /// a request can be the moment for a fault.
  std::function<void(const Flow& flow, Bytes bytes)> on_request{};
  /// Called when data reaches the receiving machine. `bytes` is the flow's total so far.
  std::function<void(const Flow& flow, std::uint64_t bytes)> on_arrival{};
  /// Called when the sender of `flow` closes or aborts its socket. Earlier writes may still arrive.
  std::function<void(const Flow& flow)> on_close{};
  /// Called after the fibers of `node` have run and are suspended again.
  std::function<void(NodeId node)> after_turn{};
  /// Called during a power loss of `node`, for each file that does not survive it as it was.
  std::function<void(NodeId node, const FileLoss& loss)> on_file_loss{};
};

}  // namespace faultline::sim
