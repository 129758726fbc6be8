#include "app/servers/kafka/library_errors.h"

#include <fmt/format.h>

#include <map>
#include <tuple>

#include "app/records/text.h"
#include "app/servers/kafka/exchanges.h"
#include "app/servers/kafka/fixes.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

/// Finds a batch that the broker refused because the client had skipped the preceding sequence
/// numbers. It has either never sent them, or has given them up after an error.
std::optional<Explanation> find_skipped_sequence(const WireTrace& seen) {
  // The producer id, the producer epoch, the partition, and the sequence number after a batch.
  using End = std::tuple<std::int64_t, std::int16_t, std::string_view, std::int64_t>;
  std::map<End, std::pair<const Exchange*, const ProducedBatch*>> last_attempts;
  for (const Exchange& exchange : wire_of(seen).exchanges) {
    for (const ProducedBatch& one : exchange.batches)
      last_attempts[{one.producer_id, one.epoch, one.partition, one.sequence + one.count}] = {
          &exchange, &one};
  }

  for (const Exchange& exchange : wire_of(seen).exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      if (batch.error != protocol::ErrorCode::out_of_order_sequence_number || batch.sequence == 0)
        continue;
      const std::string sent =
          fmt::format("{} sent sequence number {} to {} in epoch {}", wire_of(seen).library_text(),
                      batch.sequence, batch.partition, batch.epoch);
      const auto before =
          last_attempts.find({batch.producer_id, batch.epoch, batch.partition, batch.sequence});
      if (before == last_attempts.end())
        return Explanation{
            sent + ", and never the one before it", &mistakes::skipped_sequence, {&exchange}};

      // A batch that was already on its way is refused too, and is repeated with the one before it.
      const auto [attempt, earlier] = before->second;
      if (earlier->error != protocol::ErrorCode::none && !attempt->was_carried_out &&
          attempt->responded && *attempt->responded < exchange.sent)
        return Explanation{
            fmt::format("{}, and never repeated the one before it, which had received {}", sent,
                        to_string(earlier->error)),
            &mistakes::skipped_sequence,
            {attempt, &exchange}};
    }
  }
  return std::nullopt;
}

/// Finds an attempt to abort a transaction whose commit had taken effect without the client's
/// knowledge.
std::optional<Explanation> find_abort_after_commit(const WireTrace& seen) {
  // The key is the index of the process start.
  std::map<std::size_t, const Exchange*> unknown_commits;
  for (const Exchange& exchange : wire_of(seen).exchanges) {
    const Exchange*& commit = unknown_commits[exchange.start];
    if (exchange.api == protocol::ApiKey::produce && exchange.traits.is_transactional)
      commit = nullptr;
    if (exchange.api != protocol::ApiKey::end_txn) continue;

    if (!exchange.commits && commit != nullptr) {
      return Explanation{
          wire_of(seen).library_text() +
              " aborted a transaction whose commit had taken effect, and did not retry the commit",
          &mistakes::abort_after_commit,
          {commit, &exchange}};
    }
    if (exchange.commits && exchange.was_carried_out)
      commit = exchange.is_acknowledged() ? nullptr : &exchange;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Explanation> find_forgotten_offset_fetch(
    TraceView<const ProcessTrace, const WireTrace> seen) {
  const Exchange* lookup = forgotten_offset_fetch(seen);
  if (lookup == nullptr) return std::nullopt;
  return Explanation{fmt::format("{} never asked for the offsets again after {}",
                                 wire_of(seen.wire()).library_text(), to_string(lookup->error)),
                     &mistakes::lost_offset_fetch,
                     {lookup}};
}

std::optional<Explanation> find_error_in_send(const WireTrace& seen, const Exchange& send,
                                              const checkers::OutputRecord& record,
                                              const std::string& it) {
  const std::string library = wire_of(seen).library_text();
  const ProducedBatch& batch = *batch_with(send, record);
  const Exchange* end = end_of_transaction(seen, send);
  const bool is_committed = end != nullptr && end->commits && end->was_carried_out;

  // An InitProducerId aborts the open transaction.
  const Exchanges inits = exchanges_where(seen, [&](const Exchange& one) {
    return is_committed && one.api == protocol::ApiKey::init_producer_id && one.was_carried_out &&
           one.start == send.start && one.sent > send.sent && one.sent < end->sent;
  });
  if (!inits.empty())
    return Explanation{
        fmt::format("{} took a new epoch, which aborted the transaction with {}, and "
                    "then committed the rest of that transaction",
                    library, it),
        &mistakes::commit_after_abort,
        {inits.front()}};
  if (!send.has_acknowledged(batch)) {
    if (!is_committed) return std::nullopt;
    return Explanation{
        fmt::format("{} committed a transaction although its send of {} had failed", library, it),
        &mistakes::commit_after_failure,
        {end}};
  }

  const auto has_same_number = [&](const ProducedBatch& other) {
    return other.partition == batch.partition && other.producer_id == batch.producer_id &&
           other.epoch == batch.epoch && other.sequence == batch.sequence &&
           other.records != batch.records;
  };
  const Exchanges others = exchanges_where(
      seen, [&](const Exchange& one) { return std::ranges::any_of(one.batches, has_same_number); });
  if (batch.producer_id < 0 || others.empty()) return std::nullopt;
  return Explanation{
      fmt::format("{} sent {} to {} with the sequence number {} of an earlier batch, "
                  "so the broker treated it as a retry",
                  library, quoted_bytes(record.id), batch.partition, batch.sequence),
      &mistakes::reused_sequence,
      {others.front()}};
}

std::optional<Explanation> find_library_error(const WireTrace& seen) {
  if (std::optional<Explanation> error = find_abort_after_commit(seen)) return error;
  return find_skipped_sequence(seen);
}

}  // namespace faultline::harness
