// A client that sends exactly the request and version that a test specifies, and never retries.
//
// Nothing here suspends inside a REQUIRE, because Catch would treat the exception that unwinds a
// killed process as a failure.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/client/calls.h"
#include "broker/protocol/any_message.h"
#include "broker/protocol/batch_builder.h"
#include "broker/protocol/messages.h"
#include "broker_world.h"
#include "catch2.h"
#include "runtime/env.h"
#include "runtime/frame_reader.h"

namespace faultline {

using protocol::ErrorCode;
using protocol::Version;

class RawClient {
 public:
  explicit RawClient(Env& env, const Endpoint& broker = broker_address)
      : RawClient(connect(env, broker)) {}
  explicit RawClient(std::unique_ptr<Stream> stream)
      : stream_(std::move(stream)), frames_(*stream_, 64 << 20) {}

  template <class Request>
  void send(const Request& request, Version version) {
    send_slices(protocol::request_frame(next_sent_++, "raw", version, request));
  }
  /// Sends a default request in the highest version.
  void send_default(const protocol::AnyMessage& kind) {
    const protocol::RequestHeader header{kind.key, protocol::api_info(kind.key).max_version,
                                         next_sent_++, "raw"};
    send_slices(protocol::request_frame(header, kind.type, kind.make().get()));
  }
  /// Sends a request that gets no response, such as Produce with acks=0.
  template <class Request>
  void send_unanswered(const Request& request, Version version) {
    send_slices(protocol::request_frame(-1, "raw", version, request));
  }
  void send_bytes(Bytes bytes) {
    const Result<> sent = write_all(*stream_, bytes, no_deadline);
    REQUIRE(sent.has_value());
  }

  /// Returns the next response, which must belong to the oldest pending request.
  template <class Response>
  Response receive(Version version) {
    const Result<Slice> frame = frames_.next();
    REQUIRE(frame.has_value());
    protocol::Reader reader(*frame);
    const Result<std::int32_t> id =
        protocol::decode_response_header(reader, Response::api_key, version);
    REQUIRE(id.has_value());
    REQUIRE(*id == next_received_++);
    Result<Response> response = protocol::decode<Response>(reader.rest(), version);
    REQUIRE(response.has_value());
    return std::move(*response);
  }

  /// Returns the next response frame, or an error if the connection ends first.
  Result<Slice> next_frame() { return frames_.next(); }

  template <class Request>
  client::ResponseTo<Request> call(const Request& request, Version version) {
    send(request, version);
    return receive<client::ResponseTo<Request>>(version);
  }

  /// Returns the response, or nullopt if the connection ends instead.
  template <class Request>
  std::optional<client::ResponseTo<Request>> try_call(const Request& request, Version version) {
    send(request, version);
    const Result<Slice> frame = frames_.next();
    if (!frame) return std::nullopt;
    protocol::Reader reader(*frame);
    const Result<std::int32_t> id =
        protocol::decode_response_header(reader, Request::api_key, version);
    REQUIRE(id.has_value());
    REQUIRE(*id == next_received_++);
    Result<client::ResponseTo<Request>> response =
        protocol::decode<client::ResponseTo<Request>>(reader.rest(), version);
    REQUIRE(response.has_value());
    return std::move(*response);
  }

  /// Waits for the connection to end. No data may arrive before that. Returns closed for a clean
  /// close, or connection_reset.
  Errc end() {
    const Result<Slice> frame = frames_.next();
    REQUIRE(!frame.has_value());
    return frame.error().code;
  }

  Stream& stream() { return *stream_; }

 private:
  static std::unique_ptr<Stream> connect(Env& env, const Endpoint& broker) {
    Result<std::unique_ptr<Stream>> stream = env.network.connect(broker, no_deadline);
    REQUIRE(stream.has_value());
    return std::move(*stream);
  }
  void send_slices(const std::vector<Slice>& frame) {
    const Result<> sent = write_all(*stream_, frame, no_deadline);
    REQUIRE(sent.has_value());
  }

  std::unique_ptr<Stream> stream_;
  FrameReader frames_;
  std::int32_t next_sent_ = 1;
  std::int32_t next_received_ = 1;
};

}  // namespace faultline
