// Counts the records that a program has produced and fetched, for each topic.

#include "app/protocols/traffic_counter.h"
#include "app/servers/kafka/wire_log.h"

namespace faultline::harness {
namespace {

void count_produced(const Exchange& exchange, TrafficCounter& counter) {
  std::size_t position = 0;  // In Exchange::contents.
  for (const ProducedBatch& batch : exchange.batches) {
    const std::string topic = topic_in(batch.partition);
    const std::string error(exchange.has_acknowledged(batch) ? "" : to_string(batch.error));
    for (std::size_t index = 0; std::cmp_less(index, batch.count); ++index, ++position) {
      CountedRequest record{CountedRequest::Kind::message, topic, "Produce " + topic};
      if (index < batch.records.size()) record.content = batch.records[index].id;
      if (position < exchange.contents.size()) record.content = exchange.contents[position].second;
      counter.add(record, error);
    }
  }
}

}  // namespace

void WireLog::count_traffic(TrafficCounter& counter) const {
  for (const std::string& topic : subscribed_topics_) counter.add_subscription(topic);
  for (const auto& [reader, position] : positions)
    counter.add_subscription(topic_in(reader.second));
  // A client sends no further request for such a topic, whether it wants to read or to write it.
  for (const std::string& topic : missing_topics) counter.add_missing(topic);

  for (const Exchange& exchange : exchanges) {
    if (!exchange.responded && exchange.acks != 0) continue;
    counter.set_time(exchange.sent);
    count_produced(exchange, counter);
    if (!exchange.is_fetch()) continue;
    for (const OffsetSpan& span : exchange.offsets)
      counter.add_received(topic_in(span.partition), topic_in(span.partition), span.records);
  }
}

}  // namespace faultline::harness
