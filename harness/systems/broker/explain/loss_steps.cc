#include "harness/systems/broker/explain/loss_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/stable_sort.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

constexpr std::size_t loss_steps_max = 3;
constexpr Duration series_gap = 1s;  // A longer time without a lost record ends a series.

std::vector<checkers::LostRecord> lost_with(const RunResult& result, checkers::Acks acks) {
  std::vector<checkers::LostRecord> records = result.log.lost;
  std::erase_if(records, [&](const checkers::LostRecord& lost) {
    return result.history.operations[lost.send].acks != acks;
  });
  return records;
}

std::vector<LossStep> lossy_truncations(const RunResult& result, std::span<const RunEvent> events,
                                        checkers::Acks acks) {
  std::vector<LossStep> steps;
  for (const RunEvent& event : events) {
    if (event.role == RunEvent::Role::change && event.offsets.size() == 2) steps.push_back({event});
  }

  // With acks=0 the offset is unknown, but a truncation cannot lose more than it removes. So the
  // records with offsets take their places first, whatever their acks.
  std::vector<checkers::LostRecord> records = result.log.lost;
  stable_sort_by(records, [&](const checkers::LostRecord& lost) {
    return result.history.records[lost.record].offset == checkers::no_offset;
  });
  std::map<const LossStep*, std::int64_t> taken;
  for (const checkers::LostRecord& lost : records) {
    const checkers::LogOperation& send = result.history.operations[lost.send];
    const checkers::LogRecord& record = result.history.records[lost.record];
    const auto step = std::ranges::find_if(steps, [&](const LossStep& cut) {
      const std::int64_t from = cut.event.offsets[0];
      const std::int64_t until = cut.event.offsets[1];
      const bool covers = record.offset == checkers::no_offset
                              ? taken[&cut] < until - from
                              : from <= record.offset && record.offset < until;
      return covers && cut.event.at >= send.invoked &&
             cut.event.is_about(result.history.subject(record.partition));
    });
    if (step == steps.end()) continue;
    ++taken[&*step];
    if (send.acks == acks && step->records++ == 0) step->since = send.invoked;
  }
  std::erase_if(steps, [](const LossStep& step) { return step.records == 0; });
  return steps;
}

std::vector<LossStep> lost_series(const RunResult& result, checkers::Acks acks) {
  std::vector<LossStep> steps;
  std::map<checkers::PartitionIndex, std::size_t> newest;
  for (const checkers::LostRecord& lost : lost_with(result, acks)) {
    const Time sent = result.history.operations[lost.send].invoked;
    const checkers::PartitionIndex partition = result.history.records[lost.record].partition;
    if (!newest.contains(partition) || sent - steps[newest[partition]].event.at > series_gap) {
      newest[partition] = steps.size();
      steps.push_back(
          {{.kind = "records.lost", .subjects = {result.history.subject(partition)}}, 0, sent});
    }
    LossStep& step = steps[newest[partition]];
    step.event.at = sent;
    ++step.records;
  }

  for (LossStep& step : steps) {
    step.event.text = fmt::format("since {}, clients had written {} of the lost records to {}",
                                  in_seconds(step.since - Time{}), step.records,
                                  step.event.subjects.front().name);
  }
  return steps;
}

}  // namespace

std::vector<LossStep> loss_steps(const RunResult& result, std::span<const RunEvent> events,
                                 checkers::Acks acks) {
  std::vector<LossStep> steps =
      result.sampled.real ? lost_series(result, acks) : lossy_truncations(result, events, acks);
  stable_sort_by(steps, [](const LossStep& step) { return UINT64_MAX - step.records; });
  steps.resize(std::min(steps.size(), loss_steps_max));
  return steps;
}

std::optional<PartitionLoss> largest_loss(const RunResult& result, checkers::Acks acks) {
  std::map<checkers::PartitionIndex, std::vector<Time>> sends;
  for (const checkers::LostRecord& lost : lost_with(result, acks)) {
    sends[result.history.records[lost.record].partition].push_back(
        result.history.operations[lost.send].invoked);
  }
  if (sends.empty()) return std::nullopt;

  const auto& [partition, times] =
      *std::ranges::max_element(sends, {}, [](const auto& one) { return one.second.size(); });
  return PartitionLoss{result.history.subject(partition), times.front()};
}

}  // namespace faultline::harness
