#include "harness/systems/broker/explain/transaction_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultline::harness {
namespace {

constexpr std::string_view abort_marker_written = "marker.abort";
constexpr std::string_view commit_marker_written = "marker.commit";

/// Returns the offsets of the producer's open transaction that are at or after `from`. Requires: a
/// transaction is open.
std::vector<std::int64_t> offsets_since(const replication::ProducerEntry& entry,
                                        std::int64_t from) {
  std::vector<std::int64_t> offsets;
  const auto add = [&](std::int64_t first, std::int64_t last) {
    for (std::int64_t offset = std::max({first, from, *entry.transaction_start}); offset <= last;
         ++offset)
      offsets.push_back(offset);
  };
  for (const replication::RememberedBatch& batch : entry.batches())
    add(batch.base_offset, batch.last_offset);
  // A log's producer state does not remember the batches that a coordinator writes.
  if (offsets.empty()) add(from, entry.last_offset);
  return offsets;
}

std::string span_text(const std::vector<std::int64_t>& offsets) {
  return offsets.size() == 1 ? fmt::format("offset {}", offsets.front())
                             : fmt::format("offsets {} to {}", offsets.front(), offsets.back());
}

}  // namespace

std::string partition_of_open_transaction(std::span<const RunEvent> events, Time at) {
  std::vector<const RunEvent*> open;
  for (const RunEvent& event : events) {
    if (event.at > at) break;
    if (event.kind == transactional_append) open.push_back(&event);
    if (event.kind != abort_marker_written && event.kind != commit_marker_written) continue;
    std::erase_if(open, [&](const RunEvent* append) {
      return append->subjects == event.subjects &&
             std::ranges::count(event.offsets, append->offsets.front()) > 0;
    });
  }
  return open.empty() ? std::string() : open.front()->subjects.front().name;
}

std::vector<RunEvent> TransactionEvents::appended(const std::string& partition,
                                                  const replication::ProducerStates& producers,
                                                  std::int64_t from) {
  std::vector<RunEvent> events;
  const auto add = [&](std::string_view kind, const std::vector<std::int64_t>& offsets,
                       std::string text) {
    events.push_back({.kind = std::string(kind),
                      .text = std::move(text),
                      .subjects = about::log_of(partition),
                      .role = RunEvent::Role::step,
                      .offsets = offsets});
  };

  for (const auto& [id, entry] : producers.entries()) {
    if (entry.last_offset < from) continue;
    std::vector<std::int64_t>& open = open_[id];
    // Any known offsets at or after `from` came from an earlier leader, and have been overwritten.
    std::erase_if(open, [&](std::int64_t offset) { return offset >= from; });
    if (!open.empty() && entry.transaction_start.value_or(INT64_MAX) > open.back()) {
      const bool aborted = producers.transactions().aborted_at(id, open.back()) != nullptr;
      add(aborted ? abort_marker_written : commit_marker_written, open,
          fmt::format("wrote {} marker for {} of {}", aborted ? "an abort" : "a commit",
                      span_text(open), partition));
      open.clear();
    }

    if (!entry.transaction_start) continue;
    const std::vector<std::int64_t> fresh = offsets_since(entry, from);
    add(transactional_append, fresh,
        fmt::format("appended {} of {}, which {} a transaction", span_text(fresh), partition,
                    open.empty() ? "opened" : "continued"));
    open.insert(open.end(), fresh.begin(), fresh.end());
  }
  return events;
}

}  // namespace faultline::harness
