#include "harness/systems/zookeeper/decoder.h"

#include <fmt/format.h>

#include <deque>

#include "harness/systems/quorum/quorum_content.h"
#include "harness/systems/zookeeper/spec.h"
#include "zookeeper/protocol/messages.h"

namespace faultline::harness::zk {
namespace {

using reports::Content;
using namespace zookeeper;

/// Decodes the messages of one connection.
class WireDecoder {
 public:
  std::optional<reports::Decoded> operator()(const sim::Flow& flow, Bytes pending) {
    if (pending.size() < codec::frame_length_bytes) return std::nullopt;
    const std::size_t length = load_be<std::uint32_t>(pending.data());
    if (pending.size() - codec::frame_length_bytes < length) return std::nullopt;
    const Slice frame = Slice::copy_of(pending.subspan(codec::frame_length_bytes, length));
    const Result<Content> content = frame_content(flow, frame);
    const Content otherwise{.kind = flow.port == peer_port ? "Handshake" : "Unreadable",
                            .routine = true,
                            .one_way = true};
    return reports::Decoded{codec::frame_length_bytes + length, content ? *content : otherwise};
  }

 private:
  Result<Content> frame_content(const sim::Flow& flow, const Slice& frame) {
    if (flow.port == peer_port) return quorum_content(frame);
    return flow.to_server ? request(frame) : response(frame);
  }

  Result<Content> request(const Slice& frame) {
    if (!std::exchange(has_asked_, true)) {
      const ConnectRequest connect = TRY(from_jute<ConnectRequest>(frame));
      const std::string session =
          connect.session == 0 ? "a new session" : "session " + hex(connect.session);
      return Content{"Connect", session,
                     fmt::format("{}, timeout {} ms, last zxid seen {}", session,
                                 connect.timeout_ms, hex(connect.last_zxid_seen))};
    }
    const Request& asked = open_.emplace_back(TRY(from_jute<Request>(frame)));
    return about(asked, asked.operation.path, to_string(asked));
  }

  Result<Content> response(const Slice& frame) {
    if (!std::exchange(has_responded_, true)) {
      const ConnectResponse connect = TRY(from_jute<ConnectResponse>(frame));
      const std::string session =
          connect.timeout_ms == 0 ? "expired" : "session " + hex(connect.session);
      return Content{
          .kind = "Connect", .gist = session, .text = session, .error = connect.timeout_ms == 0};
    }

    JuteReader reader(frame);
    ResponseHeader header;
    WatchEvent event;
    if (!reader(header) || (header.xid == xid::event ? !reader(event) : open_.empty()))
      return Error(Errc::malformed);
    if (header.xid == xid::event) {
      const std::string cause =
          header.zxid < 0 ? "missed while the client was away" : "zxid " + hex(header.zxid);
      return Content{.kind = std::string(name_of(event.type)),
                     .gist = event.path,
                     .text = cause,
                     .subjects = {event.path},
                     .one_way = true};
    }

    const Request asked = std::move(open_.front());
    open_.pop_front();
    zookeeper::Reply reply{.code = asked.code(), .error = header.error};
    if (!reader(reply)) return reader.error();
    Content content = about(asked, to_string(reply),
                            fmt::format("{}, at zxid {}", to_string(reply), hex(header.zxid)));
    content.error = reply.first_error() != zookeeper::ErrorCode::ok;
    return content;
  }

  static Content about(const Request& request, std::string gist, std::string text) {
    Content content{std::string(name_of(request.code())), std::move(gist), std::move(text)};
    if (!request.operation.path.empty()) content.subjects = {request.operation.path};
    content.routine = request.code() == OpCode::ping;
    return content;
  }

  bool has_asked_ = false;  // Whether the client has requested a session.
  bool has_responded_ = false;
  std::deque<Request> open_;
};

}  // namespace

reports::Decoder wire_decoder() { return WireDecoder(); }

}  // namespace faultline::harness::zk
