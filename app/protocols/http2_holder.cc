#include "app/protocols/http2_holder.h"

#include <utility>

namespace faultline::harness {

// The deadline of a gRPC call runs from its headers on. If the server has got those already, it is
// told to forget them, and gets them again with the message.
void Http2Holder::hold(std::uint32_t stream) {
  constexpr char cancel = 8;  // RFC 9113, section 7.
  held_stream_ = stream;
  auto begun = without_message_.extract(stream);
  if (begun.empty()) return;

  const std::uint32_t given_up = server_ids_.extract(stream).mapped();
  program_ids_.erase(given_up);
  cancellation_ = Http2Frame{Http2Frame::Type::reset, 0, given_up, {0, 0, 0, cancel}}.bytes();
  held_.push_back(std::move(begun.mapped()));
}

std::string Http2Holder::release() {
  held_stream_.reset();
  std::string bytes = std::exchange(cancellation_, {});
  for (Http2Frame& frame : std::exchange(held_, {})) bytes += forward(std::move(frame));
  return bytes;
}

std::string Http2Holder::to_server(std::string_view bytes) {
  std::string passed = std::exchange(cancellation_, {});
  for (Http2Frame& frame : requests_.add(bytes)) {
    if (frame.stream != held_stream_) {
      passed += forward(std::move(frame));
    } else if (frame.type != Http2Frame::Type::reset) {
      held_.push_back(std::move(frame));
    }
  }
  return passed;
}

std::string Http2Holder::forward(Http2Frame frame) {
  using enum Http2Frame::Type;
  if (frame.stream % 2 == 0) return frame.bytes();
  if (frame.type == data || frame.type == reset) without_message_.erase(frame.stream);

  // An id is never lowered, so a GOAWAY cannot make the program repeat a call that was carried out.
  if (frame.headers && !server_ids_.contains(frame.stream)) {
    const std::uint32_t id = server_ids_[frame.stream] = std::max(frame.stream, next_id_);
    program_ids_[id] = frame.stream;
    next_id_ = id + 2;
    if (frame.is_grpc() && !frame.ends_stream) without_message_[frame.stream] = frame;
  }
  if (!server_ids_.contains(frame.stream)) return {};

  frame.stream = server_ids_.at(frame.stream);
  if (frame.headers) return http2_header_frames(frame.stream, *frame.headers, frame.ends_stream);
  return frame.type == headers || frame.type == continuation || frame.type == priority
             ? ""
             : frame.bytes();
}

std::string Http2Holder::to_program(std::string_view bytes) {
  std::string passed;
  for (Http2Frame& frame : responses_.add(bytes)) {
    const auto known = program_ids_.find(frame.stream);
    if (known == program_ids_.end() && frame.type == Http2Frame::Type::reset) continue;
    if (known != program_ids_.end()) frame.stream = known->second;
    passed += frame.bytes();
  }
  return passed;
}

}  // namespace faultline::harness
