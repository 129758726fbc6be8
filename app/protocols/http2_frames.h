// Reads and writes the frames of HTTP/2 (RFC 9113, section 4). nghttp2 undoes and applies the
// compression of headers (RFC 7541). Pure.
#pragma once

#include "app/protocols/wire_protocol.h"

struct nghttp2_hd_inflater;

namespace faultline::harness {

inline constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

using Http2Headers = std::vector<std::pair<std::string, std::string>>;

struct Http2Frame {
  enum class Type : std::uint8_t {
    data,
    headers,
    priority,
    reset,
    settings,
    push_promise,
    continuation = 9
  };
  static constexpr std::uint8_t end_stream = 0x1;

  Type type = Type::data;
  std::uint8_t flags = 0;
  std::uint32_t stream = 0;
  std::string payload{};
  /// The frame that completes a block of headers has all of them.
  std::optional<Http2Headers> headers{};
  bool ends_stream = false;

  /// Returns the payload without padding and priority.
  std::string_view content() const;
  /// Returns an empty string if there is no such header.
  std::string header(std::string_view name) const;
  bool is_grpc() const { return header("content-type").starts_with("application/grpc"); }
  std::string bytes() const;
};

/// Reads one direction of a connection, from its first frame on.
class Http2FrameReader {
 public:
  Http2FrameReader();

  /// Returns the frames that the bytes complete. There are none after a malformed one.
  std::vector<Http2Frame> add(std::string_view bytes);

 private:
  bool read_headers(Http2Frame& frame);

  MessageBuffer buffer_;
  std::unique_ptr<nghttp2_hd_inflater, void (*)(nghttp2_hd_inflater*)> inflater_;
  std::string block_;
  bool ends_stream_ = false;
};

/// Returns the frames for these headers. They depend on no earlier ones, and empty the receiver's
/// table. So each later block in that direction must come from this function too.
std::string http2_header_frames(std::uint32_t stream, const Http2Headers& headers,
                                bool ends_stream);

}  // namespace faultline::harness
