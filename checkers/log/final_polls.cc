#include "checkers/log/final_polls.h"

#include <map>
#include <set>

namespace faultline::checkers {

namespace {

bool is_ok_final_poll(const LogOperation& operation) {
  return operation.final_read && operation.outcome == Outcome::ok;
}

// Updates the set of partitions that the process of `operation` certainly polls.
void follow_consumer(const LogHistory& history, const LogOperation& operation,
                     std::set<PartitionIndex>& polled) {
  const bool chooses = operation.kind == OperationKind::assign ||
                       operation.kind == OperationKind::subscribe ||
                       operation.kind == OperationKind::rebalance;
  if (chooses && operation.outcome != Outcome::fail) {
    std::set<PartitionIndex> chosen;
    for (const LogRecord& record : history.records_of(operation)) {
      if (operation.outcome == Outcome::ok || polled.contains(record.partition))
        chosen.insert(record.partition);
    }
    polled.swap(chosen);
  }

  for (const LogRecord& record : history.polled_by(operation)) polled.insert(record.partition);
  for (const PartitionIndex partition : history.details_of(operation).found_empty)
    polled.insert(partition);
}

}  // namespace

FinalPolls find_final_polls(const LogHistory& history) {
  FinalPolls polls{.last_of_partition =
                       std::vector<std::uint32_t>(history.partitions.size(), no_row)};
  // The consumers that make a final poll.
  std::map<std::int32_t, std::set<PartitionIndex>> consumers;
  for (const LogOperation& operation : history.operations) {
    if (is_ok_final_poll(operation)) consumers.try_emplace(operation.process);
  }

  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const LogOperation& operation = history.operations[i];
    const auto consumer = consumers.find(operation.process);
    if (consumer == consumers.end()) continue;
    follow_consumer(history, operation, consumer->second);
    if (!is_ok_final_poll(operation)) continue;
    polls.last = i;
    if (operation.end_offset != no_offset) continue;
    for (const PartitionIndex partition : consumer->second)
      polls.last_of_partition[partition.value()] = i;
  }
  return polls;
}

}  // namespace faultline::checkers
