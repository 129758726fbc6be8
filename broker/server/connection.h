// One client connection: a fiber that reads and starts requests, and one that finishes and answers them, in order.
//
// Requests of a connection are answered in the order they came. Producers have many requests in flight, and each acknowledgement
// waits for a sync. So that they can share syncs, a produce request is *started* (checked and appended) when it arrives, and
// *finished* (its sync waited for) when its turn to be answered comes. All other requests do everything at their turn, and so see
// the effects of all earlier requests. The price: a produce request that follows a CreateTopics on the same connection, without
// waiting for its response, does not find the topic yet.
//
// The reading fiber notices when the client has gone, and ends the waits of the other one. A response to a client that reads
// slowly holds memory, for which other responses may be waiting: then the client has only a few seconds.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "broker/server/admission.h"
#include "broker/server/handlers/caller.h"
#include "broker/server/login.h"
#include "broker/server/request_reader.h"
#include "broker/server/request_starter.h"
#include "runtime/channel.h"
#include "runtime/env.h"
#include "tls/stream.h"

namespace faultline {

struct ConnectionLimits {
  FrameLimits frame;
  std::size_t requests_in_flight_max = 0;
  std::size_t request_elements_max = 0;  // of a client's request
  Duration send_timeout{};               // if a peer has not received a response after this time, its connection is closed
  Duration contended_timeout{};          // the same if it receives nothing, and others wait for the memory or the broker stops
  Duration contended_send_timeout{};     // the same for a peer that receives too little
  Duration linger{};                     // how long the connection stays open after the last response
};

class Connection {
 public:
  /// `sasl`: nullptr if the listener has no login.
  Connection(Env& env, std::unique_ptr<Stream> stream, RequestStarter& starter, Admission& admission, ConnectionLimits limits,
             std::string listener, SaslListener* sasl);

  /// Serves until the peer goes, an error or stop_reading(). Suspends. `secure`: the stream, if the listener has TLS.
  void run(tls::TlsStream* secure);

  /// Ends the connection in order: requests that were received are still answered.
  void stop_reading();

 private:
  struct InFlight {
    FinishRequest finish;
    MemoryCharge memory;
    protocol::ApiKey api{};  // these two only if there are meters
    Time received{};
  };

  Result<> begin_tls(tls::TlsStream& secure);
  Result<std::optional<Frame>> next_frame();
  Result<std::optional<Frame>> next_frame_unmuted();
  Result<std::optional<Frame>> first_frame();
  bool taken_over(Frame& first);
  Result<FinishRequest> start(const Slice& frame);
  Result<> read_requests();
  Result<> send_responses();
  Result<> send(const Reply& reply);
  void count(const InFlight& request, const Reply& reply);
  void linger();
  void trace_end(std::string_view side, const Result<>& ended);

  // Constant after construction.
  Env& env_;
  const std::unique_ptr<Stream> stream_;
  RequestStarter& starter_;
  Admission& admission_;
  Meters* const meters_ = starter_.meters();
  const ConnectionLimits limits_;
  // Volatile.
  Admission::Seat seat_;
  quorum::Authenticator::Admitted admitted_;  // of a node
  Caller caller_;
  std::optional<Login> login_;  // of a client on a SASL listener
  RequestReader frames_;
  Channel<InFlight> in_flight_;
  bool may_be_cancelled_ = false;  // the reading fiber: it waits for a frame
  bool stopping_ = false;
  bool peer_ended_ = false;
  TaskGroup readers_;
};

}  // namespace faultline
