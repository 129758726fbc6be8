#include "harness/systems/kafka/verify/outages.h"

#include <algorithm>
#include <set>

#include "base/sort.h"
#include "checkers/service.h"

namespace faultline::harness::verify {
namespace {

struct PartitionOutage {
  Time begin{};
  Time end{};
  std::size_t partition = 0;
};

std::vector<PartitionOutage> outages_of_partitions(const checkers::LogHistory& history,
                                                   Time load_end, Duration length_min) {
  std::vector<PartitionOutage> outages;
  std::vector<checkers::OutageTimer> timers(history.partitions.size());
  const auto end_wait = [&](std::size_t partition, Time at) {
    const std::optional<Time> since = timers[partition].since();
    if (since && at - *since >= length_min) outages.push_back({*since, at, partition});
  };

  for (const checkers::EventRef& event : events_in_order(history)) {
    const checkers::LogOperation& operation = history.operations[event.operation];
    const Time at = event.completion ? operation.completed : operation.invoked;
    if (at >= load_end) break;
    // The time of a transaction includes the wait for its coordinators, which says nothing about
    // its partitions.
    if (operation.acks == checkers::Acks::none || operation.kind == checkers::OperationKind::txn)
      continue;

    for (const checkers::LogRecord& record : history.sent_by(operation)) {
      const std::size_t partition = record.partition.value();
      if (!event.completion) {
        timers[partition].request(at);
        continue;
      }
      const bool taken = record.offset != checkers::no_offset;
      if (taken) end_wait(partition, at);
      timers[partition].response(at, taken);
    }
  }

  for (std::size_t partition = 0; partition < timers.size(); ++partition)
    end_wait(partition, load_end);
  return outages;
}

}  // namespace

std::vector<Outage> write_outages(const checkers::LogHistory& history, Time load_end,
                                  Duration length_min) {
  std::vector<PartitionOutage> parts = outages_of_partitions(history, load_end, length_min);
  sort_range(parts, {}, &PartitionOutage::begin);
  std::vector<Outage> outages;
  std::set<std::size_t> affected;  // The partitions that the last outage affects.
  for (const PartitionOutage& part : parts) {
    if (outages.empty() || part.begin >= outages.back().end) {
      outages.push_back({.begin = part.begin});
      affected.clear();
    }
    affected.insert(part.partition);
    Outage& outage = outages.back();
    outage.end = std::max(outage.end, part.end);
    outage.partitions = affected.size();
    outage.ended = outage.end < load_end;
  }
  return outages;
}

}  // namespace faultline::harness::verify
