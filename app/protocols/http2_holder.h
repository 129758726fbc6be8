// Http2Holder holds one call of an HTTP/2 connection back, and lets the later calls pass. Pure.
//
// A server takes new streams only in the order of their ids, and their headers depend on each other
// (RFC 9113, sections 5.1.1 and 4.3). So it gets other ids, and headers that stand alone.
#pragma once

#include <map>

#include "app/protocols/http2_frames.h"

namespace faultline::harness {

class Http2Holder {
 public:
  /// Both take all bytes of their direction after the preface, and return what to pass on.
  std::string to_server(std::string_view bytes);
  std::string to_program(std::string_view bytes);

  /// Holds the further frames of this stream. The server will not learn if the program cancels it.
  void hold(std::uint32_t stream);
  /// Returns the held frames for the server.
  std::string release();

 private:
  std::string forward(Http2Frame frame);

  Http2FrameReader requests_;
  Http2FrameReader responses_;
  std::map<std::uint32_t, std::uint32_t> server_ids_;  // The key is the program's id.
  std::map<std::uint32_t, std::uint32_t> program_ids_;
  std::uint32_t next_id_ = 1;
  std::map<std::uint32_t, Http2Frame> without_message_;  // The gRPC calls that have only begun.
  std::optional<std::uint32_t> held_stream_;
  std::vector<Http2Frame> held_;  // The stream's window limits them.
  std::string cancellation_;
};

}  // namespace faultline::harness
