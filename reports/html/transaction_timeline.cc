#include "reports/html/transaction_timeline.h"

#include <algorithm>
#include <array>
#include <map>

#include "base/sort.h"
#include "reports/finding.h"
#include "reports/scene.h"

namespace faultline::reports {
namespace {

bool is_rule_of_transactions(std::string_view rule) {
  using namespace checkers::anomaly;
  return std::ranges::count(std::array{hanging_transaction, transaction_overdue, read_beyond_lso,
                                       torn_transaction},
                            rule) > 0;
}

void add_senders(TransactionTimeline& timeline, const checkers::LogHistory& history) {
  std::multimap<std::int64_t, LogBatch*> by_first_offset;
  for (LogBatch& batch : timeline.batches) {
    if (batch.kind == LogBatch::Kind::transactional) by_first_offset.emplace(batch.first, &batch);
  }

  for (std::uint32_t index = 0; index < history.operations.size(); ++index) {
    const checkers::LogOperation& done = history.operations[index];
    for (const checkers::LogRecord& record : history.sent_by(done)) {
      if (history.partition_name(record.partition) != timeline.partition) continue;
      for (auto [it, end] = by_first_offset.equal_range(record.offset); it != end; ++it) {
        LogBatch& batch = *it->second;
        // A truncation lets several batches use the same offset, so match by time too.
        if (batch.appended < done.invoked || batch.appended > end_of(done)) continue;
        batch.sender = history.names.process(done.process);
        batch.operation = index;
        batch.told = done.outcome;
      }
    }
  }
}

void add_reads(TransactionTimeline& timeline, const checkers::LogHistory& history,
               const checkers::Finding& finding) {
  for (const std::uint32_t index : finding.witness) {
    const checkers::LogOperation& done = history.operations[index];
    std::vector<std::int64_t> offsets;
    for (const checkers::LogRecord& record : history.polled_by(done)) {
      if (history.partition_name(record.partition) == timeline.partition)
        offsets.push_back(record.offset);
    }
    sort_range(offsets);
    if (!offsets.empty())
      timeline.reads.push_back(
          {end_of(done), history.names.process(done.process), std::move(offsets)});
  }
}

}  // namespace

TransactionTimeline transaction_timeline(TransactionTimeline observed,
                                         const checkers::LogHistory& history,
                                         const checkers::Finding& finding, Time at) {
  const LeaderOffsets* leader = leader_at(observed, at);
  if (leader == nullptr || finding.anomaly.empty()) return {};
  const std::int64_t record = finding.subject.name == observed.partition
                                  ? record_of(finding, history)
                                  : checkers::no_offset;

  const auto is_transactional = [](const LogBatch& batch) {
    return batch.kind != LogBatch::Kind::plain;
  };
  const auto has_record = [&](const LogBatch& batch) {
    return is_transactional(batch) && batch.first <= record && record <= batch.last;
  };
  const bool by_rule = is_rule_of_transactions(finding.anomaly) &&
                       std::ranges::any_of(observed.batches, is_transactional);
  if (!by_rule && std::ranges::none_of(observed.batches, has_record)) return {};

  // A finding without a record needs an open transaction to point at.
  if (record == checkers::no_offset && leader->last_stable == leader->end) return {};
  observed.offset = record == checkers::no_offset ? leader->last_stable : record;
  add_senders(observed, history);
  add_reads(observed, history, finding);
  return observed;
}

std::optional<std::size_t> marker_of(const TransactionTimeline& timeline, std::size_t index) {
  const LogBatch& batch = timeline.batches.at(index);
  if (batch.kind != LogBatch::Kind::transactional) return std::nullopt;
  for (std::size_t later = index + 1; later < timeline.batches.size(); ++later) {
    const LogBatch& marker = timeline.batches[later];
    if (batch.removed && marker.appended >= *batch.removed) break;
    const bool is_marker =
        marker.kind == LogBatch::Kind::commit_marker || marker.kind == LogBatch::Kind::abort_marker;
    // The marker must share the batch's fate: either both survive, or the same truncation removed
    // both.
    if (is_marker && marker.producer == batch.producer && marker.removed == batch.removed)
      return later;
  }
  return std::nullopt;
}

const LeaderOffsets* leader_at(const TransactionTimeline& timeline, Time at) {
  const auto next = std::ranges::upper_bound(timeline.leader, at, {}, &LeaderOffsets::at);
  return next == timeline.leader.begin() ? nullptr : &*std::prev(next);
}

}  // namespace faultline::reports
