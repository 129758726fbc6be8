#include "app/servers/kafka/exchanges.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <tuple>

#include "app/trace/trace_view.h"
#include "harness/faults/words.h"

namespace faultline::harness {

Exchanges exchanges_where(const WireTrace& seen,
                          const std::function<bool(const Exchange&)>& predicate) {
  Exchanges found;
  for (const Exchange& exchange : wire_of(seen).exchanges) {
    if (predicate(exchange)) found.push_back(&exchange);
  }
  return found;
}

const ProducedBatch* batch_with(const Exchange& exchange, const checkers::OutputRecord& record) {
  const auto is_it = [&](const checkers::OutputRecord& other) {
    return other.id == record.id && (record.topic.empty() || other.topic == record.topic);
  };
  const auto found = std::ranges::find_if(exchange.batches, [&](const auto& batch) {
    return std::ranges::any_of(batch.records, is_it);
  });
  return found == exchange.batches.end() ? nullptr : &*found;
}

Exchanges sends_of(const WireTrace& seen, const checkers::OutputRecord& record) {
  return exchanges_where(
      seen, [&](const Exchange& exchange) { return batch_with(exchange, record) != nullptr; });
}

const OffsetSpan* span_past(const Exchange& exchange, const FedRecord& record) {
  const auto found = std::ranges::find_if(exchange.offsets, [&](const OffsetSpan& span) {
    return span.partition == record.receipt.queue && span.first <= record.receipt.position &&
           record.receipt.position < span.end;
  });
  return found == exchange.offsets.end() ? nullptr : &*found;
}

std::string records_text(std::int64_t first, std::int64_t last) {
  return first == last ? fmt::format("record {}", first)
                       : fmt::format("records {} to {}", first, last);
}

std::string offsets_text(const std::vector<OffsetSpan>& offsets) {
  std::vector<std::string> parts;
  for (const OffsetSpan& span : offsets)
    parts.push_back(fmt::format("offset {} of {}", span.end, span.partition));
  return parts.size() > 3 ? "offsets of " + counted(std::ssize(parts), "partition") : listed(parts);
}

const Exchange* end_of_transaction(const WireTrace& seen, const Exchange& send) {
  const Exchanges ends = exchanges_where(seen, [&](const Exchange& one) {
    return one.api == protocol::ApiKey::end_txn && one.start == send.start && one.sent >= send.sent;
  });
  const bool is_transactional =
      send.traits.is_transactional || send.api == protocol::ApiKey::txn_offset_commit;
  return is_transactional && !ends.empty() ? ends.front() : nullptr;
}

const Exchange* find_rejoin(const WireTrace& seen, const Exchange& first, const Exchange& second) {
  const Exchanges joins = exchanges_where(seen, [&](const Exchange& one) {
    const bool is_rejoin =
        one.api == protocol::ApiKey::join_group ||
        (one.api == protocol::ApiKey::consumer_group_heartbeat && !one.was_carried_out);
    return is_rejoin && one.start == second.start && one.responded >= first.sent &&
           one.sent <= second.sent;
  });
  return joins.empty() ? nullptr : joins.back();
}

std::vector<FailedSend> abandoned_sends(
    TraceView<const RunTrace, const ProcessTrace, const WireTrace> seen) {
  // The key consists of the process start, the topic and the record id.
  using Key = std::tuple<std::size_t, std::string_view, std::string_view>;
  std::map<Key, FailedSend> failed;
  std::set<Key> acknowledged;
  for (const Exchange& exchange : wire_of(seen.wire()).exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      for (const checkers::OutputRecord& record : batch.records) {
        const Key key{exchange.start, record.topic, record.id};
        if (exchange.has_acknowledged(batch)) acknowledged.insert(key);
        if (!exchange.has_acknowledged(batch))
          failed.insert_or_assign(key, FailedSend{&exchange, &batch, &record});
      }
    }
  }

  const auto has_given_up = [&](const Exchange& send) {
    const ProgramStart& start = seen.processes().starts[send.start];
    if (start.ended) return start.exit && !start.terminated;
    return send.responded || send.sent < seen.run().healed.value_or(Time{});
  };
  std::vector<FailedSend> sends;
  for (const auto& [key, send] : failed) {
    if (!acknowledged.contains(key) && has_given_up(*send.exchange)) sends.push_back(send);
  }
  std::ranges::sort(sends, {}, [](const FailedSend& send) {
    return std::tie(send.exchange->sent, send.record->id);
  });
  return sends;
}

const Exchange* forgotten_offset_fetch(TraceView<const ProcessTrace, const WireTrace> seen) {
  // The key is the index of the process start.
  std::map<std::size_t, const Exchange*> last_lookups;
  for (const Exchange& exchange : wire_of(seen.wire()).exchanges) {
    if (exchange.api == protocol::ApiKey::offset_fetch) last_lookups[exchange.start] = &exchange;
  }

  for (const auto& [start, lookup] : last_lookups) {
    using enum protocol::ErrorCode;
    const bool has_lost_coordinator =
        lookup->error == not_coordinator || lookup->error == coordinator_not_available;
    if (has_lost_coordinator && !seen.processes().starts[start].ended) return lookup;
  }
  return nullptr;
}

}  // namespace faultline::harness
