#include "harness/programs/application/kafka/hints.h"

#include <fmt/format.h>
#include <algorithm>
#include "harness/programs/application/records/channel.h"

namespace faultline::harness {

std::string hint_from_brokers(const Program& program, const Observation& seen) {
  if (seen.uses_security) return "It tries to use TLS or SASL; enable them with --tls and --login.";

  for (const Exchange& exchange : seen.wire.exchanges) {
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
  if (seen.wire.traits.empty() && (reads_topics || seen.calls.empty()))
    return "It sent no request to Kafka; point it at $KAFKA_BOOTSTRAP_SERVERS or localhost:9092.";
  return reads_topics && seen.wire.positions.empty() && !seen.has_finished
             ? "It fetched from no topic; check the name in --reads."
             : "";
}

std::string input_left_in(const Observation& seen) {
  if (!seen.has_fetched_input) return "stops fetching before the end of its input";

  // A program that filters records or commits rarely may also leave its last input uncommitted. But
  // its counts of committed and written records then differ.
  const std::int64_t committed = std::ranges::count_if(seen.input, [&](const FedRecord& record) {
    return record.offset < seen.wire.committed_offset(record.partition);
  });
  const std::int64_t written = std::ssize(seen.output);
  const bool holds_records =
      committed == written && std::ssize(seen.input) - committed > std::ssize(seen.input_ends);
  if (seen.has_committed_input || !holds_records) return {};
  return fmt::format(
      "has written {} and committed {} of {} records, and then does nothing more. If it waits for "
      "a full batch, let it write after a time too, or choose --records that fill its batches",
      written, committed, seen.input.size());
}

bool begins_at_end(const Observation& seen) {
  return std::ranges::any_of(seen.wire.positions, [&](const auto& entry) {
    const auto first = std::ranges::find(seen.input, entry.first.second, &FedRecord::partition);
    return entry.first.first == 0 && first != seen.input.end() &&
           entry.second.first > first->offset;
  });
}

}  // namespace faultline::harness
