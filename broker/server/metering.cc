#include "broker/server/metering.h"

#include "codec/tables.h"

namespace faultline {

protocol::ErrorCode first_error(const codec::WireType& type, const void* message) {
  using protocol::ErrorCode;
  for (const codec::Field& field : type.fields) {
    const void* const member = static_cast<const char*>(message) + field.offset;
    if (field.type == &codec::Described<ErrorCode>::type) {
      if (const ErrorCode code = *static_cast<const ErrorCode*>(member); code != ErrorCode::none)
        return code;
    } else if (field.kind == codec::WireKind::array &&
               field.type->element->kind == codec::WireKind::structure) {
      const codec::WireType& element = *field.type->element;
      const auto [first, count] = field.type->elements(member);
      for (std::size_t i = 0; i < count; ++i) {
        const ErrorCode code =
            first_error(element, static_cast<const char*>(first) + i * element.size);
        if (code != ErrorCode::none) return code;
      }
    }
  }
  return ErrorCode::none;
}

protocol::ErrorCode first_error(const protocol::ProduceResponse& response) {
  for (const protocol::ProduceResponse::Topic& topic : response.responses) {
    for (const protocol::ProduceResponse::Topic::Partition& partition : topic.partition_responses) {
      if (partition.error_code != protocol::ErrorCode::none) return partition.error_code;
    }
  }
  return protocol::ErrorCode::none;
}

void count_consumer_fetch(Broker& broker, const protocol::FetchResponse& response) {
  for (const protocol::FetchResponse::Topic& topic : response.responses) {
    if (&topic != &response.responses.front()) maybe_yield();
    const metadata::ClusterImage& image = broker.image();
    const metadata::TopicImage* known =
        topic.topic.empty() ? image.topic(topic.topic_id) : image.topic(topic.topic);
    if (known == nullptr) continue;
    TopicMeters& meters = broker.meters()->topic(known->id);
    meters.fetch_requests += topic.partitions.size();
    for (const protocol::FetchResponse::Topic::Partition& partition : topic.partitions) {
      meters.bytes_out += partition.records.size();
      if (partition.error_code != protocol::ErrorCode::none) ++meters.failed_fetch_requests;
    }
  }
}

}  // namespace faultline
