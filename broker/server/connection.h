// One client connection. One fiber reads and starts requests. Another fiber finishes them and sends
// the responses, in order.
//
// Responses are sent in the order of the requests. Producers have many requests in flight, and each
// acknowledgement waits for a sync. To let them share syncs, a produce request is *started*
// (checked and appended; see append_queue.h) when it arrives. It is *finished* (waits for its sync)
// when its response is next in line. All other requests do all their work when they are next in
// line, so they see the effects of all earlier requests. There is one drawback: if a produce
// request follows a CreateTopics on the same connection without waiting for the response, it does
// not find the topic yet.
//
// The reading fiber notices when the client has gone, and ends the waits of the writing fiber. A
// response to a slow client holds memory. If other responses are waiting for that memory, the
// client has only a few seconds to read.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "broker/server/admission.h"
#include "broker/server/client_gate.h"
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
  std::size_t request_elements_max = 0;  // The maximum number of elements in a client's request.
  /// The connection is closed if the peer has not received a response within this time.
  Duration send_timeout{};
  /// The send timeout for a peer that reads nothing. It applies while other requests wait for the
  /// memory, or while the broker is stopping.
  Duration contended_timeout{};
  /// The send timeout for a peer that reads slowly while other requests wait for the memory.
  Duration contended_send_timeout{};
  Duration linger{};  // The connection stays open this long after the last response.
};

class Connection {
 public:
  /// `sasl` is nullptr if the listener has no login.
  Connection(Env& env, std::unique_ptr<Stream> stream, RequestStarter& starter, ClientGate& gate,
             Admission& admission, ConnectionLimits limits, std::string listener,
             SaslListener* sasl);

  /// Serves until the peer disconnects, an error occurs or stop_reading() is called. Suspends.
  /// `secure` is the stream if the listener has TLS.
  void run(tls::TlsStream* secure);

  /// Ends the connection gracefully: requests that were received still get responses.
  void stop_reading();

 private:
  struct InFlight {
    FinishRequest finish;
    MemoryCharge memory;
    protocol::ApiKey api{};  // `api` and `received` are set only if the broker has meters.
    Time received{};
  };

  Result<> begin_tls(tls::TlsStream& secure);
  Result<std::optional<Frame>> next_frame();
  Result<std::optional<Frame>> next_frame_unmuted();
  Result<std::optional<Frame>> first_frame();
  bool taken_over(Frame& first);
  Result<> pass_gate(const Slice& frame);
  Result<FinishRequest> start(const Slice& frame);
  Result<> read_requests();
  Result<> send_responses();
  Result<> send(const Reply& reply);
  void count(const InFlight& request, const Reply& reply);
  void linger();
  void trace_end(std::string_view side, const Result<>& ended);

  // These members never change.
  Env& env_;
  const std::unique_ptr<Stream> stream_;
  RequestStarter& starter_;
  ClientGate& gate_;
  Admission& admission_;
  Meters* const meters_ = starter_.meters();
  const ConnectionLimits limits_;
  // These members change, and exist only in memory.
  Admission::Seat seat_;
  quorum::Authenticator::Admitted admitted_;  // This member is set if the peer is a node.
  Caller caller_;
  std::optional<Login> login_;           // The login state of a client on a SASL listener.
  tls::TlsStream* certified_ = nullptr;  // This is `stream_`, if the peer has shown a certificate.
  bool has_passed_gate_ = false;
  RequestReader frames_;
  Channel<InFlight> in_flight_;
  bool may_be_cancelled_ = false;  // This flag is true while the reading fiber waits for a frame.
  bool stopping_ = false;
  bool peer_ended_ = false;
  TaskGroup readers_;
};

}  // namespace faultline
