#include "harness/app/explain/hints.h"

#include <algorithm>
#include "harness/app/queues/queue_log.h"
#include "harness/app/records/channel.h"

namespace faultline::harness {

std::string hint_from_brokers(const Program& program, const AppTrace& seen) {
  if (seen.client.uses_security)
    return "It tries to use TLS or SASL; enable them with --tls and --login.";

  for (const Exchange& exchange : wire_of(seen).exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      if (batch.records.empty()) continue;
      const std::string& topic = batch.records.front().topic;
      if (std::ranges::count(program.dead_letter, topic) > 0)
        return "It wrote only dead letters; use --input-template to change the format of its "
               "input.";
      if (std::ranges::count(program.writes, topic) == 0)
        return "It wrote to '" + topic + "'; add that to --writes.";
      if (!program.confirms.empty()) return "No line that it printed matches --confirms.";
    }
  }

  const bool reads_topics = std::ranges::any_of(program.reads, is_topic);
  const bool has_kafka = seen.broker_logs.size() > queue_logs_of(seen).size();
  if (has_kafka && wire_of(seen).traits.empty() && (reads_topics || seen.calls.empty()))
    return "It sent no request to Kafka; point it at $KAFKA_BOOTSTRAP_SERVERS or localhost:9092.";
  return reads_topics && wire_of(seen).positions.empty() && !seen.has_finished
             ? "It fetched from no topic; check the name in --reads."
             : "";
}

}  // namespace faultline::harness
