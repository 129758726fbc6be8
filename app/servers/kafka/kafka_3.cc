#include "app/servers/kafka/kafka_3.h"

#include <algorithm>
#include <array>

#include "app/servers/kafka/wire_log.h"
#include "broker/protocol/messages/api_versions.h"

namespace faultline::harness {
namespace {

// The highest stable version of each API key, from ApiKeys in kafka-clients 3.9.1.
constexpr auto highest_versions = std::to_array<std::int16_t>(
    {11, 17, 9, 12, 7, 4, 8, 3, 9, 9, 6, 9, 4, 5, 5, 5, 5, 1, 4, 7, 6, 2, 5, 4, 5, 4,
     4,  1,  4, 3,  3, 3, 4, 2, 2, 4, 2, 3, 3, 2, 2, 3, 2, 2, 1, 0, 0, 0, 1, 1, 0, 0,
     1,  1,  1, 2,  3, 1, 0, 1, 1, 0, 4, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0});

}  // namespace

Slice with_versions_of_kafka_3(const Slice& frame, const protocol::RequestHeader& asked) {
  constexpr std::size_t length_bytes = 4;
  constexpr protocol::ApiKey api = protocol::ApiKey::api_versions;
  codec::Reader reader(frame.from(length_bytes));
  if (!protocol::decode_response_header(reader, api, asked.api_version)) return frame;
  const Result<WireLog::Message> message =
      protocol::response_of(api).decode(reader, asked.api_version);
  if (!message) return frame;

  auto& response = message_as<protocol::ApiVersionsResponse>(*message);
  const auto index_of = [](const auto& one) { return static_cast<std::size_t>(one.api_key); };
  // KIP-848 is switched off by default in that release. Clients refuse an empty range of versions.
  std::erase_if(response.api_keys, [&](const auto& one) {
    return index_of(one) >= highest_versions.size() ||
           one.min_version > highest_versions[index_of(one)] ||
           one.api_key == protocol::ApiKey::consumer_group_heartbeat;
  });
  for (auto& one : response.api_keys)
    one.max_version = std::min(one.max_version, highest_versions[index_of(one)]);

  const auto is_newer = [](const auto& feature) { return feature.name != "metadata.version"; };
  std::erase_if(response.supported_features, is_newer);
  std::erase_if(response.finalized_features, is_newer);
  return concatenate(protocol::response_frame(api, asked.correlation_id, asked.api_version,
                                              protocol::response_of(api).type, message->get(),
                                              no_pause));
}

}  // namespace faultline::harness
