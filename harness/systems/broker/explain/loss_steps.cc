#include "harness/systems/broker/explain/loss_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/sort.h"
#include "harness/faults/words.h"
#include "harness/systems/broker/explain/partition_events.h"
#include "reports/explanation_text.h"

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

bool is_truncation(const RunEvent& event) {
  return event.role == RunEvent::Role::change && event.offsets.size() == 2;
}

// Returns the first lost record that is `subject`, or nullptr. One with acks=0 has no offset.
const checkers::LostRecord* lost_subject(const RunResult& result,
                                         const reports::ReportSubject& subject) {
  const auto found = std::ranges::find_if(result.log.lost, [&](const checkers::LostRecord& lost) {
    const checkers::LogRecord& record = result.history.records[lost.record];
    return record.offset == subject.offset.value_or(checkers::no_offset) &&
           result.history.partition_name(record.partition) == subject.of.name;
  });
  return found == result.log.lost.end() ? nullptr : &*found;
}

// Counts the records that asked for an acknowledgement, and that `cut` may have removed without
// losing them: they were sent again, or never acknowledged.
std::int64_t removed_but_not_lost_max(const RunResult& result, const RunEvent& cut) {
  std::set<const checkers::LogRecord*> lost;
  for (const checkers::LostRecord& one : result.log.lost)
    lost.insert(&result.history.records[one.record]);

  std::int64_t count = 0;
  for (const checkers::LogOperation& send : result.history.operations) {
    if (send.kind != checkers::OperationKind::send || send.acks == checkers::Acks::none) continue;
    if (send.invoked > cut.at) continue;
    for (const checkers::LogRecord& record : result.history.records_of(send)) {
      const bool is_below = record.offset != checkers::no_offset && record.offset < cut.offsets[0];
      if (!is_below && !lost.contains(&record) &&
          cut.is_about(result.history.subject(record.partition)))
        ++count;
    }
  }
  return count;
}

std::vector<LossStep> lossy_truncations(const RunResult& result, std::span<const RunEvent> events,
                                        checkers::Acks acks, const checkers::LostRecord* subject) {
  std::vector<LossStep> steps;
  for (const RunEvent& event : events) {
    if (is_truncation(event)) steps.push_back({event});
  }

  // With acks=0 the offset is unknown, but a truncation cannot lose more than it removes. So the
  // records with offsets take their places first, whatever their acks.
  std::vector<checkers::LostRecord> records = result.log.lost;
  stable_sort_by(records, [&](const checkers::LostRecord& lost) {
    return result.history.records[lost.record].offset == checkers::no_offset;
  });
  std::map<const LossStep*, std::int64_t> taken;
  if (acks == checkers::Acks::none) {
    for (const LossStep& cut : steps) taken[&cut] = removed_but_not_lost_max(result, cut.event);
  }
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
    if (subject != nullptr && subject->record == lost.record) step->has_subject = true;
    if (send.acks == acks && step->records++ == 0) step->since = send.invoked;
  }
  std::erase_if(steps, [](const LossStep& step) { return step.records == 0; });
  return steps;
}

std::vector<LossStep> lost_series(const RunResult& result, checkers::Acks acks,
                                  const checkers::LostRecord* subject) {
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
    if (subject != nullptr && subject->record == lost.record) step.has_subject = true;
  }

  for (LossStep& step : steps) {
    step.event.text = fmt::format("since {}, clients had written {} of the lost records to {}",
                                  reports::instant_text(step.since - Time{}), step.records,
                                  step.event.subjects.front().name);
  }
  return steps;
}

std::string lost_records_text(std::uint64_t count) {
  return counted(static_cast<std::int64_t>(count), "lost record");
}

std::string left_out_text(const RunResult& result, checkers::Acks acks, const Subject& partition,
                          std::span<const LossStep> further) {
  std::uint64_t elsewhere = 0;
  std::set<std::string> others;
  for (const checkers::LostRecord& lost : lost_with(result, acks)) {
    const Subject own = result.history.subject(result.history.records[lost.record].partition);
    if (own.overlaps(partition)) continue;
    ++elsewhere;
    others.insert(own.plain_name());
  }
  std::uint64_t in_further = 0;
  for (const LossStep& step : further) in_further += step.records;

  std::vector<std::string> parts;
  if (elsewhere > 0)
    parts.push_back(lost_records_text(elsewhere) + " of " +
                    counted(std::ssize(others), "other partition"));
  if (in_further > 0)
    parts.push_back(lost_records_text(in_further) + " of " +
                    counted(std::ssize(further), "further step"));
  return fmt::to_string(fmt::join(parts, " and "));
}

}  // namespace

ShownLosses loss_steps(const RunResult& result, std::span<const RunEvent> events,
                       checkers::Acks acks, const reports::ReportSubject& subject) {
  const checkers::LostRecord* const record = lost_subject(result, subject);
  std::vector<LossStep> steps = result.sampled.real
                                    ? lost_series(result, acks, record)
                                    : lossy_truncations(result, events, acks, record);
  std::erase_if(steps, [&](const LossStep& step) { return !step.event.is_about(subject.of); });
  stable_sort_by(steps, [](const LossStep& step) {
    return std::pair(!step.has_subject, UINT64_MAX - step.records);
  });
  const std::size_t shown = std::min(steps.size(), loss_steps_max);
  std::string left_out = left_out_text(result, acks, subject.of, std::span(steps).subspan(shown));
  steps.resize(shown);
  return {std::move(steps), std::move(left_out)};
}

const RunEvent* election_without(std::span<const RunEvent> events,
                                 const reports::ReportSubject& subject, Time until) {
  const RunEvent* last = nullptr;
  for (const RunEvent& event : events) {
    if (event.at <= until && event.kind == leader_began && event.is_about(subject.of) &&
        event.offsets.front() <= subject.offset)
      last = &event;
  }
  return last;
}

// A replica may cut the record off and fetch it again. That ends when a leader begins without it.
std::optional<Time> gone_at(const RunResult& result, std::span<const RunEvent> events,
                            const reports::ReportSubject& subject) {
  const checkers::LostRecord* const lost = lost_subject(result, subject);
  if (lost == nullptr || !subject.offset) return std::nullopt;
  const checkers::LogOperation& send = result.history.operations[lost->send];
  const std::int64_t offset = *subject.offset;

  std::optional<Time> gone;
  std::set<std::string> nodes;  // Those that have dropped it since the last step that counts.
  bool has_new_leader = false;
  for (const RunEvent& event : events) {
    if (event.at < send.invoked || event.offsets.empty() || event.offsets.front() > offset ||
        !event.is_about(subject.of))
      continue;
    if (is_truncation(event) && offset < event.offsets.back() && nodes.insert(event.node).second)
      gone = event.at;
    if (event.kind != leader_began || event.at < send.completed ||
        std::exchange(has_new_leader, true))
      continue;
    nodes.clear();
    if (gone) gone = event.at;
  }
  return gone;
}

}  // namespace faultline::harness
