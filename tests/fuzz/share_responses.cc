// Treats arbitrary bytes as a broker's response to our share consumer. The acknowledgements for
// whatever the consumer takes from it must be well formed.
#include "broker/client/consumer/share_session.h"
#include "broker/protocol/batch_builder.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  auto response =
      protocol::decode<protocol::ShareFetchResponse>(Slice::copy_of(Bytes(data, size)), 2);
  if (!response) return 0;

  // The fuzzer would rarely find a valid batch by itself.
  protocol::BatchBuilder builder(protocol::BatchOptions{});
  for (int i = 0; i < 8; ++i) builder.append(0, std::nullopt, std::nullopt);
  const Slice batch = *std::move(builder).build();
  client::ShareSession::Partitions wanted;
  for (auto& topic : response->responses) {
    for (auto& said : topic.partitions) {
      wanted[{topic.topic_id, said.partition_index}] = {"orders", said.partition_index};
      said.records.append(batch);
    }
  }

  client::ShareSession session(0);
  protocol::ShareFetchRequest fetch;
  client::ShareExchange exchange = session.begin(fetch, wanted);
  if (!session.end(exchange, *response)) return 0;
  for (const auto& [id, part] : exchange.parts) {
    for (const client::AcquiredRecord& record : part.records)
      ENSURE(session.acknowledge(record, protocol::AcknowledgeType::accept));
  }

  protocol::ShareAcknowledgeRequest acknowledge;
  exchange = session.begin(acknowledge, /*closes=*/false);
  for (const auto& [id, part] : exchange.parts) {
    std::int64_t previous = -1;
    for (const auto& [first, last, types] : part.acknowledgements) {
      ENSURE(previous < first);
      ENSURE(first <= last);
      ENSURE(types.size() == 1 || std::ssize(types) == last - first + 1);
      previous = last;
    }
  }
  return 0;
}
