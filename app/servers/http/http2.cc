#include "app/servers/http/http2.h"

#include <map>

#include "app/protocols/http2_frames.h"
#include "app/protocols/http_reader.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t open_calls_max = 1000;
constexpr std::size_t call_bytes_kept = 64 << 10;
constexpr std::size_t grpc_prefix_bytes = 5;  // A flag, and the length of the message.

/// Returns whether the call has had no effect, as with INVALID_ARGUMENT or FAILED_PRECONDITION.
bool is_grpc_refusal(const std::string& status) {
  constexpr std::string_view refusals[] = {"3", "5", "6", "7", "9", "11", "12", "16"};
  return std::ranges::count(refusals, status) > 0;
}

class Http2Protocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    for (const Http2Frame& frame : requests_.add(bytes)) {
      if (!frame.header(":path").empty()) {
        if (calls_.size() >= open_calls_max) calls_.erase(calls_.begin());
        calls_[frame.stream] = {{frame.header(":method"), frame.header(":path")}, frame.is_grpc()};
      }
      const auto found = calls_.find(frame.stream);
      if (found == calls_.end() || found->second.is_sent) continue;

      Call& call = found->second;
      call.bytes_sent += append(call.request.body, frame);
      call.is_sent = frame.ends_stream || call.has_grpc_message();
      if (call.is_sent)
        requests.push_back({.kind = call.request.is_safe() ? &request_kinds::http_read
                                                           : &request_kinds::http_write,
                            .text = call.request.method + " " + call.request.path(),
                            .data = call.request.body,
                            .key = std::to_string(frame.stream)});
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    std::vector<WireResponse> responses;
    for (const Http2Frame& frame : responses_.add(bytes)) {
      const auto found = calls_.find(frame.stream);
      if (found == calls_.end()) continue;

      HttpMessage& message = found->second.response;
      message.status = integer_value<unsigned>(frame.header(":status")).value_or(message.status);
      append(message.body, frame);
      if (!frame.ends_stream && frame.type != Http2Frame::Type::reset) continue;
      responses.push_back(response_of(message, frame));
      calls_.erase(found);
    }
    return responses;
  }

  // A gRPC client takes the statuses 429, 503 and 504 of a proxy as UNAVAILABLE.
  std::string error_response(unsigned status, const std::string& key) const override {
    const Http2Headers headers{{":status", std::to_string(status)}};
    return Http2Frame{Http2Frame::Type::settings}.bytes() +
           http2_header_frames(integer_value<std::uint32_t>(key).value_or(1), headers, true);
  }

 private:
  struct Call {
    HttpMessage request;
    bool is_grpc = false;
    std::size_t bytes_sent = 0;
    bool is_sent = false;
    HttpMessage response{};

    bool has_grpc_message() const {
      return is_grpc && bytes_sent >= grpc_prefix_bytes &&
             bytes_sent >=
                 grpc_prefix_bytes +
                     ParameterReader(std::string_view(request.body).substr(1)).big_endian(4);
    }
  };

  static std::size_t append(std::string& body, const Http2Frame& frame) {
    if (frame.type != Http2Frame::Type::data) return 0;
    body += frame.content().substr(0, call_bytes_kept - body.size());
    return frame.content().size();
  }

  static WireResponse response_of(const HttpMessage& message, const Http2Frame& last) {
    const std::string grpc = last.header("grpc-status");
    const bool is_error =
        !last.ends_stream || message.status >= 400 || (!grpc.empty() && grpc != "0");
    const std::string status =
        grpc.empty() ? "status " + std::to_string(message.status) : "gRPC status " + grpc;
    return {.text = last.ends_stream ? status : "a reset of the stream",
            .is_error = is_error,
            .has_changed_data = !is_error,
            .key = std::to_string(last.stream),
            .data = message.body,
            .is_refusal = message.is_refusal() || is_grpc_refusal(grpc),
            .http_status = message.status};
  }

  Http2FrameReader requests_;
  Http2FrameReader responses_;
  std::map<std::uint32_t, Call> calls_;
};

}  // namespace

std::unique_ptr<WireProtocol> make_http2_reader() { return std::make_unique<Http2Protocol>(); }

}  // namespace faultline::harness
