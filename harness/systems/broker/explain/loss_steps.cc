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

std::vector<LossStep> lossy_truncations(const RunResult& result, std::span<const RunEvent> events,
                                        std::span<const checkers::LostRecord> records) {
  std::vector<LossStep> steps;
  for (const RunEvent& event : events) {
    if (event.role == RunEvent::Role::change && event.offsets.size() == 2) steps.push_back({event});
  }

  for (const checkers::LostRecord& lost : records) {
    const Time sent = result.history.operations[lost.send].invoked;
    const checkers::LogRecord& record = result.history.records[lost.record];
    const auto step = std::ranges::find_if(steps, [&](const LossStep& cut) {
      const std::int64_t from = cut.event.offsets[0];
      const std::int64_t until = cut.event.offsets[1];
      // With acks=0 the offset is unknown, but a truncation cannot lose more than it removes.
      const bool covers = record.offset == checkers::no_offset
                              ? std::cmp_less(cut.records, until - from)
                              : from <= record.offset && record.offset < until;
      return covers && cut.event.at >= sent &&
             cut.event.is_about(result.history.subject(record.partition));
    });
    if (step != steps.end() && step->records++ == 0) step->since = sent;
  }
  std::erase_if(steps, [](const LossStep& step) { return step.records == 0; });
  return steps;
}

std::vector<LossStep> lost_series(const RunResult& result,
                                  std::span<const checkers::LostRecord> records) {
  std::vector<LossStep> steps;
  std::map<checkers::PartitionIndex, std::size_t> newest;
  for (const checkers::LostRecord& lost : records) {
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
  std::vector<checkers::LostRecord> records = result.log.lost;
  std::erase_if(records, [&](const checkers::LostRecord& lost) {
    return result.history.operations[lost.send].acks != acks;
  });

  std::vector<LossStep> steps = result.sampled.real ? lost_series(result, records)
                                                    : lossy_truncations(result, events, records);
  stable_sort_by(steps, [](const LossStep& step) { return UINT64_MAX - step.records; });
  steps.resize(std::min(steps.size(), loss_steps_max));
  return steps;
}

}  // namespace faultline::harness
