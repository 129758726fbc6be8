#include "harness/programs/application/explain/library_errors.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <tuple>

#include "harness/programs/application/explain/mistakes.h"
#include "harness/programs/application/kafka/exchanges.h"

namespace faultline::harness {
namespace {

/// Finds a batch that the broker refused because the client had skipped the preceding sequence
/// numbers.
std::optional<Explanation> find_skipped_sequence(const AppTrace& seen) {
  // The producer id, the producer epoch and the partition.
  using Numbering = std::tuple<std::int64_t, std::int16_t, std::string_view>;
  std::map<Numbering, std::set<std::int64_t>> ends;
  for (const Exchange& exchange : wire_of(seen).exchanges) {
    for (const ProducedBatch& batch : exchange.batches)
      ends[{batch.producer_id, batch.epoch, batch.partition}].insert(batch.sequence + batch.count);
  }

  for (const Exchange& exchange : wire_of(seen).exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      if (batch.error != protocol::ErrorCode::out_of_order_sequence_number || batch.sequence == 0)
        continue;
      if (ends.at({batch.producer_id, batch.epoch, batch.partition}).contains(batch.sequence))
        continue;
      return Explanation{
          fmt::format("{} sent sequence number {} to {} in epoch {}, and never the one before it",
                      wire_of(seen).library_text(), batch.sequence, batch.partition, batch.epoch),
          mistakes::skipped_sequence.id,
          {&exchange}};
    }
  }
  return std::nullopt;
}

/// Finds an attempt to abort a transaction whose commit had taken effect without the client's
/// knowledge.
std::optional<Explanation> find_abort_after_commit(const AppTrace& seen) {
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
          mistakes::abort_after_commit.id,
          {commit, &exchange}};
    }
    if (exchange.commits && exchange.was_carried_out)
      commit = exchange.is_acknowledged() ? nullptr : &exchange;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Explanation> find_forgotten_offset_fetch(const AppTrace& seen) {
  const Exchange* lookup = forgotten_offset_fetch(seen);
  if (lookup == nullptr) return std::nullopt;
  return Explanation{fmt::format("{} never asked for the offsets again after {}",
                                 wire_of(seen).library_text(), to_string(lookup->error)),
                     mistakes::lost_offset_fetch.id,
                     {lookup}};
}

std::optional<Explanation> find_library_error(const AppTrace& seen) {
  if (std::optional<Explanation> error = find_abort_after_commit(seen)) return error;
  return find_skipped_sequence(seen);
}

}  // namespace faultline::harness
