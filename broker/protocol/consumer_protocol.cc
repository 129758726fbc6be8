#include "broker/protocol/consumer_protocol.h"

#include <algorithm>
#include <utility>

#include "codec/tables.h"

namespace faultline::protocol {
namespace {

template <class Message>
Result<Message> decode_embedded(const Slice& bytes, Version version_max) {
  constexpr std::size_t elements_max = 100'000;
  codec::Reader reader(bytes, elements_max);
  reader.be_lenient();
  Message message;
  if (!reader.integer(message.version)) return reader.error();
  message.version = std::clamp(message.version, Version{0}, version_max);
  if (codec::read(reader, message, {message.version, false})) return message;

  // Retry with an older version, because some clients declare a version but omit its fields.
  // Kafka's coordinator tolerates this, as it reads only the fields of version 0.
  if (message.version == 0 || reader.error() == Errc::too_large) return reader.error();
  return decode_embedded<Message>(bytes, static_cast<Version>(message.version - 1));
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
  return decode_embedded<ConsumerProtocolSubscription>(Slice::copy_of(bytes),
                                                       consumer_protocol_version);
}

Result<ConsumerProtocolAssignment> decode_assignment(Bytes bytes) {
  if (bytes.empty()) return ConsumerProtocolAssignment();
  return decode_embedded<ConsumerProtocolAssignment>(Slice::copy_of(bytes),
                                                     consumer_protocol_version);
}

Blob encode_subscription(const ConsumerProtocolSubscription& subscription) {
  return encode_embedded(subscription);
}

Blob encode_assignment(const ConsumerProtocolAssignment& assignment) {
  return encode_embedded(assignment);
}

}  // namespace faultline::protocol
