// RequestStarter is the interface through which a Connection uses its listener's dispatcher.
#pragma once

#include <functional>
#include <vector>

#include "base/endian.h"
#include "base/result.h"
#include "base/slice.h"
#include "broker/metadata/image.h"
#include "broker/node/meters.h"
#include "broker/protocol/api.h"
#include "broker/server/handlers/caller.h"
#include "quorum/auth/authenticator.h"

namespace faultline {

/// Returns whether `frame` is a request for the API `key`, without decoding the frame.
inline bool asks_for(protocol::ApiKey key, const Slice& frame) {
  return frame.size() >= sizeof key &&
         load_be<std::int16_t>(frame.data()) == static_cast<std::int16_t>(key);
}

/// The result of a finished request. `frame` is empty for acks=0. The memory stays charged until
/// the frame is sent.
struct Reply {
  std::vector<Slice> frame;
  MemoryCharge memory = {};
  MemoryCharge records = {};
  // The broker's meters use the following data.
  protocol::ErrorCode first_error = protocol::ErrorCode::none;
  bool is_to_follower = false;
};

/// Finishes a request that RequestStarter::start() began. After any error, the connection is closed
/// without a response.
using FinishRequest = std::function<Result<Reply>()>;

using quorum::NextFrame;

class RequestStarter {
 public:
  virtual ~RequestStarter() = default;
  /// Distinguishes the nodes of the cluster from unauthenticated peers.
  virtual quorum::Authenticator& authenticator() = 0;
  /// Returns whether an unauthenticated peer counts as a node. See
  /// BrokerConfig::trusts_all_peers().
  virtual bool trusts_all_peers() const = 0;
  /// Whether this is the quorum's port, which clients do not need.
  virtual bool is_for_nodes() const { return false; }
  /// Behaves like Broker::meters().
  virtual Meters* meters() = 0;
  /// Returns the metadata for a login. Requires: ClientGate::wait_for_credentials() has succeeded.
  /// Suspends. Errors: timed_out, cancelled.
  virtual Result<const metadata::ClusterImage*> current_metadata() = 0;
  /// Counts a client's connection against the connection rate limits, unless it is already counted.
  /// Suspends.
  /// Errors: timed_out (the connection is to be closed), cancelled.
  virtual Result<> admit(Caller& /*caller*/) { return {}; }
  /// Begins a request, and returns the function that finishes it. That function stops waiting when
  /// the long polls of `caller` end.
  /// Errors: anything; the connection is closed after the earlier responses are sent.
  virtual Result<FinishRequest> start(const Slice& frame, Caller& caller) = 0;
  /// Returns false if a node's first frame uses Kafka's protocol. Otherwise serves the stream, and
  /// returns true when it can be closed. Suspends.
  virtual bool take_over(Stream& /*stream*/, const Slice& /*first_frame*/,
                         const NextFrame& /*next*/) {
    return false;
  }
};

}  // namespace faultline
