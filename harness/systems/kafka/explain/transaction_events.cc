#include "harness/systems/kafka/explain/transaction_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultline::harness {
namespace {

std::vector<std::int64_t> offsets_since(const replication::ProducerEntry& entry, std::int64_t from) {
  std::vector<std::int64_t> offsets;
  const auto add = [&](std::int64_t first, std::int64_t last) {
    for (std::int64_t offset = std::max({first, from, *entry.transaction_start}); offset <= last; ++offset)
      offsets.push_back(offset);
  };
  for (const replication::RememberedBatch& batch : entry.batches()) add(batch.base_offset, batch.last_offset);
  if (offsets.empty()) add(from, entry.last_offset);  // a log does not remember the batches that a coordinator writes
  return offsets;
}

std::string span_text(const std::vector<std::int64_t>& offsets) {
  return offsets.size() == 1 ? fmt::format("offset {}", offsets.front())
                             : fmt::format("offsets {} to {}", offsets.front(), offsets.back());
}

}  // namespace

std::vector<RunEvent> TransactionEvents::appended(const std::string& partition, const replication::ProducerStates& producers,
                                                  std::int64_t from) {
  std::vector<RunEvent> events;
  const auto add = [&](std::string_view kind, const std::vector<std::int64_t>& offsets, std::string text) {
    events.push_back({.kind = std::string(kind),
                      .text = std::move(text),
                      .subjects = about::log_of(partition),
                      .role = RunEvent::Role::step,
                      .offsets = offsets});
  };
  for (const auto& [id, entry] : producers.entries()) {
    if (entry.last_offset < from) continue;
    std::vector<std::int64_t>& open = open_[id];
    std::erase_if(open, [&](std::int64_t offset) { return offset >= from; });  // an earlier leader had them
    if (!open.empty() && entry.transaction_start.value_or(INT64_MAX) > open.back()) {
      const bool aborted = producers.transactions().aborted_at(id, open.back()) != nullptr;
      add(aborted ? "marker.abort" : "marker.commit", open,
          fmt::format("wrote {} marker for {} of {}", aborted ? "an abort" : "a commit", span_text(open), partition));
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
