#include "harness/app/explain/explanation.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/app/explain/library_errors.h"
#include "harness/app/explain/mistakes.h"
#include "harness/app/explain/queue_cause.h"
#include "harness/app/kafka/exchanges.h"
#include "harness/faults/words.h"
#include "harness/programs/service_manager.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using protocol::ApiKey;
using protocol::ErrorCode;

constexpr std::size_t line_bytes_quoted = 160;

/// Returns whether the error is fatal for a client. A retry or a rebalance resolves the other
/// errors.
bool ends_client(ErrorCode code) {
  using enum ErrorCode;
  const auto ending = {fenced_instance_id,          producer_fenced,
                       invalid_producer_epoch,      invalid_txn_state,
                       invalid_producer_id_mapping, topic_authorization_failed,
                       group_authorization_failed,  transactional_id_authorization_failed};
  return std::ranges::count(ending, code) > 0;
}

/// Returns whether the broker refused a batch as out of order although it acknowledged a later
/// batch. The broker had then stored the refused batch and forgotten it.
bool is_forgotten_retry(const AppTrace& seen, const Exchange& refused) {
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

std::string call_text(const AppTrace& seen, const ServerCall& call) {
  std::string what = call.text.find(' ') == std::string::npos ? call.text : '"' + call.text + '"';
  if (!call.data.empty() && call.kind != &request_kinds::tcp) what += " with " + call.data;
  const std::string id =
      call.inputs.size() == 1 ? seen.identity.input_ids().id_of(call.inputs.front()) : "";
  if (what.find(id) == std::string::npos) what += " for " + id;

  if (call.kind == nullptr)
    return fmt::format("received the input {}, which {}", what,
                       call.error.empty() ? "succeeded" : call.error);
  if (call.kind == &request_kinds::delivery && !call.is_idle && call.error.empty())
    return fmt::format("{} {} from {}", call.responded ? "received" : "was about to receive", what,
                       call.server);
  if (!call.error.empty())
    return fmt::format("sent {} to {}, and received {}", what, call.server, call.error);
  if (!call.has_left) return fmt::format("was about to send {} to {}", what, call.server);
  return fmt::format("sent {} to {}{}", what, call.server,
                     call.responded ? "" : ", and received no response");
}

}  // namespace

Explanation explain_stall(const AppTrace& seen, Time since) {
  const ProgramStart& last = seen.starts.back();
  const auto restarts = std::ranges::count_if(
      seen.starts, [&](const ProgramStart& start) { return start.began > since; });
  if (std::optional<Explanation> in_queue =
          restarts > 2 ? std::nullopt : cause_of_waiting_input(seen))
    return *in_queue;
  if (!seen.requests.last_failure.empty())
    return {"its last request " + seen.requests.last_failure + last_line_of(last)};

  const Exchanges evicted = exchanges_where(seen, [&](const Exchange& one) {
    return one.api == ApiKey::offset_commit && one.error == ErrorCode::unknown_member_id &&
           one.sent > since;
  });
  if (evicted.size() > 2 && find_rejoin(seen, *evicted.front(), *evicted.back()) != nullptr) {
    return {fmt::format("{} times it was no longer a member of its group when it tried to commit",
                        evicted.size()),
            mistakes::slow_poll.id,
            {evicted[0], evicted[1]}};
  }
  if (std::optional<Explanation> error = find_library_error(seen)) return *error;

  if (restarts > 2) {
    const ProgramStart& ended = last.ended ? last : seen.starts[seen.starts.size() - 2];
    return {.text = fmt::format("it exited and was restarted {} times{}", restarts,
                                last_line_of(ended))};
  }

  const Exchanges leaves = exchanges_where(seen, [&](const Exchange& one) {
    return one.api == ApiKey::leave_group && one.sent > since;
  });
  if (leaves.size() >= 2 && leaves.front()->start == leaves.back()->start)
    return {fmt::format("it left its group {} times while it ran", leaves.size()),
            mistakes::slow_poll.id,
            {leaves[0], leaves[1]}};

  if (std::optional<Explanation> error = find_forgotten_offset_fetch(seen)) return *error;

  const Exchanges turns = exchanges_where(seen, [](const Exchange& one) {
    return one.api == ApiKey::end_txn || one.api == ApiKey::fetch;
  });
  if (!turns.empty() && turns.back()->api == ApiKey::end_txn && !turns.back()->commits &&
      turns.back()->is_acknowledged())
    return {"it aborted its last transaction, and did not read the input again",
            mistakes::no_rewind.id,
            {turns.back()}};

  const Exchange* failed = last_error_before(seen, no_deadline);
  if (failed != nullptr && ends_client(failed->error)) {
    return {fmt::format("it is running, but has made no progress since it received {}{}",
                        to_string(failed->error), last_line_of(last)),
            mistakes::no_recovery.id,
            {failed}};
  }

  Explanation explanation = explain_standstill(seen, {since, Duration::max()});
  explanation.text = "it is running, but has stopped working" + last_line_of(last);
  return explanation;
}

Explanation explain_standstill(const AppTrace& seen, const Standstill& standstill) {
  const Exchanges before =
      exchanges_where(seen, [&](const Exchange& one) { return one.sent <= standstill.began; });
  if (before.empty()) return {};
  return {"before that it " + action_in(*before.back()), {}, {before.back()}};
}

const Exchange* last_error_before(const AppTrace& seen, Time time) {
  const Exchanges failed = exchanges_where(seen, [&](const Exchange& one) {
    return one.error != ErrorCode::none && one.responded <= time;
  });
  return failed.empty() ? nullptr : failed.back();
}

std::string last_line_of(const ProgramStart& start) {
  return start.last_lines.empty()
             ? ""
             : "; its last line is " + quoted_bytes(start.last_lines.back(), line_bytes_quoted);
}

Explanation responses_to(const AppTrace& seen, const OutputRecord& record) {
  constexpr std::size_t sends_max = 4;
  Exchanges sends = sends_of(seen, record);
  if (sends.empty())
    return {"the client never sent " + quoted_bytes(record.id), mistakes::of_broker.id};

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
          mistakes::of_broker.id, sends};
}

Explanation last_responses(const AppTrace& seen) {
  if (wire_of(seen).exchanges.empty()) return {"", mistakes::of_broker.id};
  const Exchange& last = wire_of(seen).exchanges.back();
  if (is_forgotten_retry(seen, last)) {
    return {wire_of(seen).library_text() +
                " repeats a batch after five later ones were stored, and a broker remembers only "
                "five. " +
                "Apache Kafka refuses it too (KAFKA-9199)",
            mistakes::forgotten_retry.id,
            {&last}};
  }
  return {"the client last " + action_in(last), mistakes::of_broker.id, {&last}};
}

std::string request_text(const Exchange& exchange) {
  if (exchange.is_commit()) return "its commit of " + offsets_text(exchange.offsets);
  if (exchange.batches.empty()) return fmt::format("its {} request", to_string(exchange.api));
  return "its send to " + exchange.batches.front().partition;
}

std::string request_text(const ServerCall& call) {
  return call.kind == &request_kinds::tcp ? "its request to " + call.server
                                          : "its " + quoted_bytes(call.text);
}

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

reports::Operation operation_of(const AppTrace& seen, const Exchange& exchange) {
  const Time end = exchange.responded.value_or(exchange.sent);
  return {
      .lane = seen.starts[exchange.start].node,
      // A fetch may have waited long for its records.
      .begin = exchange.api == ApiKey::fetch ? end : exchange.sent,
      .end = end,
      .text = action_in(exchange),
      .outcome = exchange.is_acknowledged() ? checkers::Outcome::ok : checkers::Outcome::indefinite,
      .writes = exchange.api == ApiKey::produce,
      .gist = std::string(to_string(exchange.api))};
}

reports::Operation operation_of(const AppTrace& seen, const ServerCall& call) {
  return {.lane = seen.starts[call.start].node,
          .begin = call.sent,
          .end = call.responded.value_or(call.sent),
          .text = call_text(seen, call),
          .outcome = call.responded && call.error.empty() ? checkers::Outcome::ok
                                                          : checkers::Outcome::indefinite,
          .writes = call.kind != nullptr && call.kind->purpose == Purpose::write,
          .gist = call.text.substr(0, call.text.find(' '))};
}

}  // namespace faultline::harness
