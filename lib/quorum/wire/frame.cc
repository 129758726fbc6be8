#include "quorum/wire/frame.h"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "codec/encoder.h"
#include "codec/tables.h"
#include "quorum/wire/convert.h"

namespace faultline::quorum {
namespace {

using codec::Encoder;
using codec::Reader;
using codec::Version;

template <class... Messages>
struct List {
  /// Calls visit.template operator()<M>() for each message.
  template <class Visit>
  static void each(Visit&& visit) {
    (visit.template operator()<Messages>(), ...);
  }
};

using AllMessages =
    List<wire::VoteRequest, wire::VoteReply, wire::AppendRequest, wire::AppendAccepted,
         wire::AppendRejected, wire::SnapshotChunk, wire::SnapshotProgress, wire::TimeoutNow,
         wire::Observe, wire::LeaderHint, wire::Forward, wire::Introduction, wire::Inquiry>;

template <class M>
Result<ClusterMessage> decode_as(const Slice& body, Version version,
                                 const std::shared_ptr<const raft::Lineage>& received) {
  if (version < 0 || version > M::latest_version)
    return Error(Errc::unsupported,
                 fmt::format("version {} of the quorum's message {}", version, M::key));
  const M message = TRY(codec::decode<M>(body, version));
  ClusterMessage result{.cluster_id = message.envelope.cluster_id,
                        .message = TRY(wire::from_wire(message.envelope)),
                        .leader_endpoint = message.envelope.leader_endpoint};
  result.message.body = TRY(wire::from_wire(message));
  if (message.envelope.history)
    result.history = TRY(wire::from_wire(*message.envelope.history, received));
  if (message.envelope.process) result.process = TRY(wire::from_wire(*message.envelope.process));
  return result;
}

}  // namespace

std::vector<Slice> message_frame(const ClusterMessage& message, const raft::Lineage* sent) {
  wire::Envelope envelope = wire::to_wire(message.cluster_id, message.message);
  envelope.leader_endpoint = message.leader_endpoint;
  if (message.history) envelope.history = wire::to_wire(*message.history, sent);
  if (message.process) envelope.process = wire::to_wire(*message.process);

  Encoder encoder;
  encoder.integer(std::int32_t{0});  // The length is filled in at the end.
  std::visit(
      [&](const auto& body) {
        auto written = wire::to_wire(body);
        written.envelope = std::move(envelope);
        encoder.integer(static_cast<std::int16_t>(first_key + written.key));
        encoder.integer(written.latest_version);
        codec::encode(encoder, written, written.latest_version);
      },
      message.message.body);
  return codec::finish_frame(std::move(encoder));
}

bool is_message_frame(const Slice& frame) {
  Reader reader(frame);
  std::int16_t key = 0;
  return reader.integer(key) && key >= first_key;
}

Result<ClusterMessage> decode_message(const Slice& frame,
                                      const std::shared_ptr<const raft::Lineage>& received) {
  Reader reader(frame);
  std::int16_t key = 0;
  Version version = 0;
  if (!reader.integer(key) || !reader.integer(version)) return reader.error();
  std::optional<Result<ClusterMessage>> result;
  AllMessages::each([&]<class M>() {
    if (key == first_key + M::key) result = decode_as<M>(reader.rest(), version, received);
  });
  if (!result)
    return Error(Errc::unsupported, fmt::format("key {} is no message of the quorum", key));
  return std::move(*result);
}

Result<ClusterMessage> decode_peer_message(const Slice& frame,
                                           const std::shared_ptr<const raft::Lineage>& received) {
  ClusterMessage message = TRY(decode_message(frame, received));
  if (!message.history) return Error(Errc::malformed, "the message lacks its sender's history");
  return message;
}

}  // namespace faultline::quorum
