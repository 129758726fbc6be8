#include "broker/protocol/consumer_protocol.h"

#include <algorithm>
#include <utility>

#include "codec/codec_impl.h"

namespace faultline::protocol {
namespace {

template <class Message>
Result<Message> decode_embedded(Bytes bytes) {
  constexpr std::size_t elements_max = 100'000;
  codec::Reader reader(Slice::copy_of(bytes), elements_max);
  Message message;
  if (!reader.integer(message.version)) return reader.error();
  if (message.version < 0) return Error(Errc::malformed, "negative version");
  message.version = std::min(message.version, consumer_protocol_version);
  if (!codec::read(reader, message, {message.version, false})) return reader.error();
  return message;
}

template <class Message>
Blob encode_embedded(const Message& message) {
  Encoder encoder;
  encoder.integer(message.version);
  codec::write(encoder, message, {message.version, false});
  return std::move(encoder).finish_blob();
}

}  // namespace

Result<ConsumerProtocolSubscription> decode_subscription(Bytes bytes) {
  return decode_embedded<ConsumerProtocolSubscription>(bytes);
}

Result<ConsumerProtocolAssignment> decode_assignment(Bytes bytes) {
  if (bytes.empty()) return ConsumerProtocolAssignment();
  return decode_embedded<ConsumerProtocolAssignment>(bytes);
}

Blob encode_subscription(const ConsumerProtocolSubscription& subscription) { return encode_embedded(subscription); }

Blob encode_assignment(const ConsumerProtocolAssignment& assignment) { return encode_embedded(assignment); }

}  // namespace faultline::protocol
