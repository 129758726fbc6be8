// Puts a program's requests to the brokers into words, for reports, warnings and hints.

#include "harness/faults/words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/check/verdict.h"
#include "app/servers/kafka/exchanges.h"
#include "app/servers/kafka/fixes.h"
#include "app/servers/kafka/library_errors.h"
#include "app/servers/kafka/request_probes.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using protocol::ApiKey;
using protocol::ErrorCode;

/// Returns whether the broker refused a batch as out of order although it acknowledged a later
/// batch. The broker had then stored the refused batch and forgotten it.
bool is_forgotten_retry(const WireTrace& seen, const Exchange& refused) {
  const auto batch = std::ranges::find(refused.batches, ErrorCode::out_of_order_sequence_number,
                                       &ProducedBatch::error);
  if (batch == refused.batches.end()) return false;
  return std::ranges::any_of(wire_of(seen).exchanges, [&](const Exchange& one) {
    return std::ranges::any_of(one.batches, [&](const ProducedBatch& other) {
      const bool is_of_same_producer =
          other.producer_id == batch->producer_id && other.epoch == batch->epoch;
      return is_of_same_producer && other.partition == batch->partition &&
             other.sequence > batch->sequence && one.has_acknowledged(other);
    });
  });
}

std::string response_in(const Exchange& exchange) {
  if (exchange.error != ErrorCode::none) return std::string(to_string(exchange.error));
  return exchange.is_acknowledged() ? "acknowledged" : "no response";
}

/// Returns the first of `parts`, and the number of the others.
std::string first_ranges_of(std::vector<std::string> parts) {
  constexpr std::ptrdiff_t ranges_max = 3;
  if (const std::ptrdiff_t more = std::ssize(parts) - ranges_max; more > 1) {
    parts.resize(ranges_max);
    parts.push_back(counted(more, "more range"));
  }
  return listed(parts);
}

std::string share_action_in(const Exchange& exchange) {
  std::map<std::string_view, std::vector<std::string>> by_verb;
  for (const ShareAck& ack : exchange.share.acks)
    by_verb[ack.verb()].push_back(records_text(ack.first, ack.last) + " of " + ack.partition);
  std::vector<std::string> acquired;
  for (const OffsetSpan& span : exchange.offsets)
    acquired.push_back(records_text(span.first, span.end - 1) + " of " + span.partition +
                       (span.attempt > 1 ? fmt::format(" (attempt {})", span.attempt) : ""));

  std::vector<std::string> parts;
  for (const auto& [verb, ranges] : by_verb)
    parts.push_back(fmt::format("{} {}", verb, first_ranges_of(ranges)));
  if (!acquired.empty()) parts.push_back("acquired " + first_ranges_of(acquired));
  if (exchange.share.closes_session) parts.emplace_back("closed its share session");
  return parts.empty() ? "acknowledged no record" : fmt::format("{}", fmt::join(parts, ", and "));
}

/// Describes what the program did in an exchange, for example "committed offset 20 of in-0".
std::string action_in(const Exchange& exchange) {
  std::vector<std::string> parts;
  std::string action;
  switch (exchange.api) {
    case ApiKey::fetch:
      for (const OffsetSpan& span : exchange.offsets)
        parts.push_back(records_text(span.first, span.end - 1) + " of " + span.partition);
      action = "fetched " + listed(parts);
      break;
    case ApiKey::produce:
      for (const ProducedBatch& batch : exchange.batches) {
        const bool is_one = batch.records.size() == 1;
        parts.push_back((is_one ? quoted_bytes(batch.records.front().id)
                                : counted(std::ssize(batch.records), "record")) +
                        " to " + batch.partition);
      }
      action = "sent " + listed(parts) +
               (exchange.acks == -1 ? "" : fmt::format(" with acks={}", exchange.acks));
      break;
    case ApiKey::share_fetch:
    case ApiKey::share_acknowledge: action = share_action_in(exchange); break;
    case ApiKey::offset_commit: action = "committed " + offsets_text(exchange.offsets); break;
    case ApiKey::txn_offset_commit:
      action = "added " + offsets_text(exchange.offsets) + " to its transaction";
      break;
    case ApiKey::end_txn:
      action = exchange.commits ? "committed its transaction" : "aborted its transaction";
      break;
    case ApiKey::list_offsets:
      action =
          fmt::format("looked up where its input {}: {}", exchange.asks_for_end ? "ends" : "begins",
                      offsets_text(exchange.offsets));
      break;
    case ApiKey::offset_fetch: action = "asked for its committed offsets"; break;
    case ApiKey::join_group: action = "asked to join its group"; break;
    case ApiKey::leave_group: action = "left its group"; break;
    case ApiKey::init_producer_id: action = "asked for a producer id"; break;
    default: action = fmt::format("sent a {} request", to_string(exchange.api)); break;
  }

  if (exchange.error != ErrorCode::none)
    return fmt::format("{}, and received {}", action, to_string(exchange.error));
  if (!exchange.has_left) return action + " (not sent)";
  return exchange.is_acknowledged() ? action : action + ", and received no response";
}

reports::Operation operation_of(const ProcessTrace& seen, const Exchange& exchange) {
  const Time end = exchange.responded.value_or(exchange.sent);
  return {
      .lane = seen.starts[exchange.start].node,
      // A fetch may have waited long for its records.
      .begin = exchange.is_fetch() && exchange.share.acks.empty() ? end : exchange.sent,
      .end = end,
      .text = action_in(exchange),
      .outcome = exchange.is_acknowledged() ? checkers::Outcome::ok : checkers::Outcome::indefinite,
      .writes = exchange.api == ApiKey::produce,
      .gist = std::string(to_string(exchange.api))};
}

Explanation responses_to(const WireTrace& seen, const OutputRecord& record) {
  constexpr std::size_t sends_max = 4;
  Exchanges sends = sends_of(seen, record);
  if (sends.empty())
    return {"the client never sent " + quoted_bytes(record.id), &mistakes::of_broker};

  const std::string all = counted(std::ssize(sends), "time");
  if (sends.size() > sends_max) sends.erase(sends.begin() + 1, sends.end() - (sends_max - 1));
  std::vector<std::string> parts;
  for (const Exchange* send : sends) {
    const ProducedBatch& batch = *batch_with(*send, record);
    parts.push_back(
        fmt::format("epoch {}, sequence {} ({})", batch.epoch, batch.sequence, response_in(*send)));
  }
  return {fmt::format("the client sent {} to {} {}: {}", quoted_bytes(record.id),
                      batch_with(*sends.front(), record)->partition, all, fmt::join(parts, "; ")),
          &mistakes::of_broker,
          {sends.begin(), sends.end()}};
}

Explanation last_responses(const WireTrace& seen) {
  if (wire_of(seen).exchanges.empty()) return {"", &mistakes::of_broker};
  const Exchange& last = wire_of(seen).exchanges.back();
  if (is_forgotten_retry(seen, last)) {
    return {wire_of(seen).library_text() +
                " repeats a batch after five later ones were stored, and a broker remembers only "
                "five. " +
                "Apache Kafka refuses it too (KAFKA-9199)",
            &mistakes::forgotten_retry,
            {&last}};
  }
  return {"the client last " + action_in(last), &mistakes::of_broker, {&last}};
}

std::string request_text(const Exchange& exchange) {
  if (exchange.is_commit()) return "its commit of " + offsets_text(exchange.offsets);
  std::vector<std::string> ranges;
  for (const ShareAck& ack : exchange.share.acks)
    ranges.push_back(records_text(ack.first, ack.last) + " of " + ack.partition);
  if (!ranges.empty()) return "its acknowledgement of " + first_ranges_of(ranges);
  if (exchange.batches.empty()) return fmt::format("its {} request", to_string(exchange.api));
  return "its send to " + exchange.batches.front().partition;
}

ExplainedWarning explain_rewind(const WireTrace& seen) {
  const Rewind& rewind = wire_of(seen).rewinds.front();
  return {"the program went back in " + rewind.partition,
          {fmt::format("it {} offset {} after offset {} was committed",
                       rewind.is_commit ? "committed" : "fetched from", rewind.offset,
                       rewind.committed)}};
}

ExplainedWarning explain_failed_sends(
    TraceView<const RunTrace, const ProcessTrace, const WireTrace> seen,
    const Expectation& expectation) {
  // A send that times out in the client's queue never reaches the wire, and is never confirmed.
  const std::vector<FailedSend> failed = abandoned_sends(seen);
  if (failed.empty()) {
    const std::set<std::string> ids = unconfirmed_ids(seen.processes(), expectation);
    if (ids.empty()) return {"a send failed"};
    return {counted(std::ssize(ids), "send") + " failed",
            {"it never confirmed " + quoted_bytes(*ids.begin())}};
  }

  const FailedSend& first = failed.front();
  const std::string response =
      first.exchange->responded ? std::string(to_string(first.batch->error)) : "no response";
  const Explanation as_seen{
      fmt::format("it sent {} to {}, received {}, and never sent it again",
                  quoted_bytes(first.record->id), first.batch->partition, response),
      {},
      {first.exchange}};
  return {counted(std::ssize(failed), "send") + " failed",
          find_library_error(seen.wire()).value_or(as_seen)};
}

ExplainedWarning explain_aborted_input(const WireTrace& seen, const Expectation& expectation) {
  const std::vector<checkers::OutputRecord>& surplus = expectation.output_from_aborted;
  const std::string example =
      "it wrote " + quoted_bytes(surplus.front().id) + " for an input that was never committed";
  Explanation cause{example + ", because it fetches with isolation.level=read_uncommitted",
                    &mistakes::read_uncommitted};
  if (!wire_of(seen).reads_uncommitted)
    cause = {example + ", because its share group has share.isolation.level=read_uncommitted"};
  if (!seen.client.reads_aborted)
    cause = {example + ". It asks for read_committed, so " + wire_of(seen).library_text() +
                 " should have dropped that input",
             &mistakes::aborted_delivered};
  return {counted(std::ssize(surplus), "record") + " came from aborted transactions", cause};
}

std::optional<ExplainedWarning> explain_stopped_commits(
    TraceView<const InputTrace, const WireTrace> seen) {
  const auto last = std::ranges::find_if(
      seen.inputs().input.rbegin(), seen.inputs().input.rend(),
      [](const FedRecord& one) { return one.has_offset() && !one.is_acknowledged; });
  if (last == seen.inputs().input.rend()) return std::nullopt;

  const std::string& partition = last->receipt.queue;
  if (wire_of(seen.wire()).shares.reads(partition))
    return ExplainedWarning{"the program has stopped acknowledging",
                            {fmt::format("record {} of {} is still not acknowledged",
                                         last->receipt.position, partition)}};
  return ExplainedWarning{
      "the program has stopped committing",
      {fmt::format("its offset of {} stays at {}, and its input ends at {}", partition,
                   wire_of(seen.wire()).committed_offset(partition), last->receipt.position + 1)}};
}

std::string hint_from_brokers(const Program& program,
                              TraceView<const RunTrace, const WireTrace> seen) {
  if (seen.wire().client.uses_security)
    return "It tries to use TLS or SASL; enable them with --tls and --login.";

  for (const Exchange& exchange : wire_of(seen.wire()).exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      if (batch.records.empty()) continue;
      const std::string& topic = batch.records.front().topic;
      if (has_item(program.dead_letter, topic))
        return "It wrote only dead letters; use --input-template to change the format of its "
               "input.";
      if (!has_item(program.writes, topic))
        return "It wrote to '" + topic + "'; add that to --writes.";
      if (!program.confirms.empty()) return "No line that it printed matches --confirms.";
    }
  }

  const bool reads_topics = std::ranges::any_of(program.reads, &IoChannel::is_topic);
  if (wire_of(seen.wire()).traits.empty() && (reads_topics || seen.wire().calls.empty()))
    return "It sent no request to Kafka; point it at $KAFKA_BOOTSTRAP_SERVERS or localhost:9092.";
  return reads_topics && wire_of(seen.wire()).positions.empty() && !seen.run().has_finished
             ? "It fetched from no topic; check the name in --reads."
             : "";
}

}  // namespace

LoggedRequest WireLog::request(const AppTrace& trace, std::size_t index) const {
  const Exchange& one = exchanges.at(index);
  return {&one,
          probes_of(one.role()),
          one.occurrence,
          request_text(one),
          one.responded,
          one.error == ErrorCode::none
              ? ""
              : fmt::format("{} {}", to_string(one.api), to_string(one.error)),
          operation_of(trace, one)};
}

std::vector<Transfer> WireLog::transfers(const AppTrace& trace) const {
  std::vector<Transfer> all;
  for (const Exchange& one : exchanges) {
    for (const auto& [topic, content] : one.contents)
      all.push_back({&one, trace.starts[one.start].node, "kafka",
                     fmt::format("{} {}", to_string(one.api), topic), content,
                     probes_of(one.api)->purpose, one.sent,
                     one.acks == 0 ? one.sent : one.responded,
                     one.error == ErrorCode::none ? "" : std::string(to_string(one.error)),
                     one.has_left, one.was_carried_out});
  }
  return all;
}

std::optional<ExplainedWarning> WireLog::explain(Warning warning, const AppTrace& trace,
                                                 const Expectation& expectation) const {
  if (warning == Warning::rewind) return explain_rewind(trace);
  if (warning == Warning::stopped_commits) return explain_stopped_commits(trace);
  if (warning == Warning::failed_sends) return explain_failed_sends(trace, expectation);
  if (warning == Warning::aborted_input) return explain_aborted_input(trace, expectation);
  if (warning != Warning::standstill || !trace.client.is_stopped_by_library) return std::nullopt;
  return ExplainedWarning{"", *find_forgotten_offset_fetch(trace)};
}

std::optional<Explanation> WireLog::responses(const AppTrace& trace,
                                              const OutputRecord* record) const {
  return record != nullptr ? responses_to(trace, *record) : last_responses(trace);
}

ServerLog::Hint WireLog::hint(const Program& program, const AppTrace& trace) const {
  return {hint_from_brokers(program, trace)};
}

void WireLog::add_use(const AppTrace&, ChannelUse& use) const {
  use.missing_topics.insert(missing_topics.begin(), missing_topics.end());
  for (const auto& [reader, position] : positions) use.inputs.insert(topic_in(reader.second));
  for (const auto& [topic, group] : shares.group_of) use.inputs.insert(topic);

  const auto has_id = [](const checkers::OutputRecord& record) { return !record.inputs.empty(); };
  for (const Exchange& exchange : exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      const std::string topic = topic_in(batch.partition);
      // A topic that the program reads back is its own state, or that of its retries.
      if (use.inputs.contains(topic) && std::ranges::any_of(batch.records, has_id)) {
        use.read_back.insert(topic);
        use.last_read_back = topic;
      }
      if (use.inputs.contains(topic)) continue;
      (std::ranges::any_of(batch.records, has_id) ? use.outputs : use.other_outputs).insert(topic);
    }
  }
}

}  // namespace faultline::harness
