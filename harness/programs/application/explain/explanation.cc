#include "harness/programs/application/explain/explanation.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/faults/words.h"
#include "harness/programs/application/explain/calls.h"
#include "harness/programs/application/explain/library_errors.h"
#include "harness/programs/application/explain/mistakes.h"
#include "harness/programs/application/kafka/exchanges.h"
#include "harness/programs/service_manager.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using protocol::ApiKey;
using protocol::ErrorCode;

// A record that is sent again sooner than this cannot have timed out in between.
constexpr Duration send_timeout_min = 1s;
constexpr std::size_t line_bytes_quoted = 160;

// Returns whether the client library resent the record with a new epoch, because a broker had
// rejected a batch as out of order.
bool was_epoch_raised(const AppTrace& seen, const Exchange& first, const Exchange& second,
                      const OutputRecord& record) {
  const ProducedBatch& earlier = *batch_with(first, record);
  const ProducedBatch& later = *batch_with(second, record);
  if (earlier.producer_id != later.producer_id || earlier.epoch == later.epoch) return false;
  return std::ranges::any_of(wire_of(seen).exchanges, [&](const Exchange& one) {
    const bool is_between =
        one.start == first.start && one.responded >= first.sent && one.responded <= second.sent;
    return is_between && one.error == ErrorCode::out_of_order_sequence_number;
  });
}

/// Returns the id of the mistake that best explains why the retry `second` went wrong, or an empty
/// string.
std::string_view mistake_of_retry(const AppTrace& seen, const Exchange& first,
                                  const Exchange& second, const OutputRecord& record) {
  if (batch_with(first, record)->producer_id < 0) return mistakes::no_idempotence.id;
  if (was_epoch_raised(seen, first, second, record)) return mistakes::raised_epoch.id;
  return second.sent - first.sent >= send_timeout_min ? mistakes::own_retry.id : std::string_view();
}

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

/// Finds a JoinGroup that the process of `second` sent between `first` and `second`.
const Exchange* find_rejoin(const AppTrace& seen, const Exchange& first, const Exchange& second) {
  const Exchanges joins = exchanges_where(seen, [&](const Exchange& one) {
    const bool is_rejoin = one.api == ApiKey::join_group ||
                           (one.api == ApiKey::consumer_group_heartbeat && !one.was_carried_out);
    return is_rejoin && one.start == second.start && one.responded >= first.sent &&
           one.sent <= second.sent;
  });
  return joins.empty() ? nullptr : joins.back();
}

// Explains how the program committed the same input twice, although its transactions include its
// offsets.
Explanation explain_unfenced(const AppTrace& seen, const Exchange& first, const Exchange& second,
                             const std::string& what, Exchanges witness) {
  const Exchange* rejoin = find_rejoin(seen, first, second);
  const auto lacks_generation = [](const Exchange& one) {
    return one.api == ApiKey::txn_offset_commit && !one.has_generation;
  };
  if (rejoin == nullptr || std::ranges::none_of(wire_of(seen).exchanges, lacks_generation))
    return {fmt::format("it processed {} twice, although its transactions hold the offsets", what),
            {},
            std::move(witness)};

  witness.push_back(rejoin);
  return {fmt::format("it processed {} before and after it joined its group again. Its "
                      "transactions carry no generation of the group, so the broker accepted both",
                      what),
          mistakes::unfenced_transaction.id, std::move(witness)};
}

bool has_changed_group(const AppTrace& seen, std::size_t first, std::size_t second) {
  const auto before = wire_of(seen).groups.find(first);
  const auto after = wire_of(seen).groups.find(second);
  if (before == wire_of(seen).groups.end() || after == wire_of(seen).groups.end()) return false;
  return std::ranges::none_of(
      before->second, [&](const std::string& group) { return after->second.contains(group); });
}

// Explains how the same input was processed twice, by one process or by two. `first` and `second`
// are the two fetches or sends.
Explanation explain_reprocessing(const AppTrace& seen, const Exchange& first,
                                 const Exchange& second, const std::string& what,
                                 Exchanges witness) {
  const ProgramStart& earlier = seen.starts[first.start];
  const bool had_ended = earlier.ended && *earlier.ended <= second.sent;
  const auto any = [&](ApiKey api) {
    return std::ranges::count(wire_of(seen).exchanges, api, &Exchange::api) > 0;
  };

  if (std::optional<Explanation> error = find_library_error(seen)) return *error;
  if (has_changed_group(seen, first.start, second.start))
    return {fmt::format("it processed {} again under another group.id", what),
            mistakes::changed_group.id, std::move(witness)};
  if (any(ApiKey::txn_offset_commit))
    return explain_unfenced(seen, first, second, what, std::move(witness));

  const bool is_outside = any(ApiKey::end_txn) && !seen.input.empty();
  const std::string wrote = is_outside ? "committed the transaction with " : "processed ";
  const std::string then = had_ended ? how_it_ended(earlier) : "lost its partition";
  if (seen.progress.queued == 0)
    return {fmt::format("it wrote {}, {}, and wrote it again", what, had_ended ? then : "went on"),
            {},
            std::move(witness)};
  if (!had_ended && first.start == second.start && find_rejoin(seen, first, second) == nullptr)
    return {fmt::format("it processed {} twice, without a restart or a rebalance in between", what),
            {},
            std::move(witness)};

  const mistakes::Mistake& without_transaction =
      had_ended ? mistakes::no_transaction : mistakes::work_after_revoke;
  const mistakes::Mistake& mistake = is_outside ? mistakes::offsets_outside : without_transaction;
  return {
      fmt::format(
          "it {}{}, and {} before it had committed the offset; so the input was processed again",
          wrote, what, then),
      mistake.id, std::move(witness)};
}

}  // namespace

Explanation explain_duplicate(const AppTrace& seen, const OutputRecord& record) {
  if (std::optional<Explanation> of_calls = explain_repeated_call(seen, record)) return *of_calls;

  const Exchanges sends = sends_of(seen, record);
  const FedRecord* source = source_of(seen, record);
  Exchanges witness = fetches_of(seen, source);
  const Exchanges& turns = sends.size() >= 2 ? sends : witness;
  if (turns.size() < 2) return explain_repetition(seen);

  const Exchange& first = *turns.front();
  const Exchange& second = *turns.back();
  const bool is_retry =
      sends.size() >= 2 && first.start == second.start && !first.is_acknowledged();
  if (is_retry && !first.traits.is_transactional && witness.size() < 2) {
    const ProducedBatch& batch = *batch_with(first, record);
    return {fmt::format("it sent {} to {}, received {}, and sent it again; the broker had written "
                        "it both times",
                        quoted_bytes(record.id), batch.partition,
                        first.responded ? to_string(first.error) : "no response"),
            mistake_of_retry(seen, first, second, record),
            {&first, &second}};
  }

  if (sends.size() >= 2) witness.insert(witness.end(), {&first, &second});
  if (const Exchange* end = end_of_transaction(seen, first)) witness.push_back(end);
  const std::string what =
      source != nullptr && !source->receipt.queue.empty()
          ? fmt::format("record {} of {}", source->receipt.position, source->receipt.queue)
          : quoted_bytes(record.id);
  return explain_reprocessing(seen, first, second, what, std::move(witness));
}

Explanation explain_repetition(const AppTrace& seen) {
  for (const FedRecord& input : seen.input) {
    const Exchanges fetches = fetches_of(seen, &input);
    if (fetches.size() < 2) continue;
    return explain_reprocessing(
        seen, *fetches.front(), *fetches.back(),
        fmt::format("record {} of {}", input.receipt.position, input.receipt.queue),
        {fetches.front(), fetches.back()});
  }
  return {};
}

Explanation explain_disorder(const AppTrace& seen, const OutputRecord& record) {
  const Exchanges sends = sends_of(seen, record);
  const bool is_retry = sends.size() >= 2 && sends.front()->start == sends.back()->start &&
                        !sends.front()->is_acknowledged();
  if (!is_retry) return {.witness = sends};
  return {
      fmt::format("it sent {} again after later records had been written", quoted_bytes(record.id)),
      mistake_of_retry(seen, *sends.front(), *sends.back(), record),
      {sends.front(), sends.back()}};
}

Explanation explain_stall(const AppTrace& seen, Time since) {
  const ProgramStart& last = seen.starts.back();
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

  const auto restarts = std::ranges::count_if(
      seen.starts, [&](const ProgramStart& start) { return start.began > since; });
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

}  // namespace faultline::harness
