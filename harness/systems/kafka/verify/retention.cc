#include "harness/systems/kafka/verify/retention.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/time.h"

namespace faultline::harness::verify {

std::vector<checkers::RetentionPolicy> retention_of_drill(const Plan& plan, const FinalRead& read,
                                                          checkers::LogHistory& history) {
  // In the worst case a record has a batch to itself.
  constexpr std::size_t overhead_bytes = 96;

  std::vector<checkers::RetentionPolicy> policies;
  for (const auto& [partition, log_start] : read.trimmed) {
    const std::optional<checkers::PartitionIndex> index =
        history.find_partition(plan.short_name(partition));
    // Transactions, and retries without idempotence, take space that no client sees.
    const bool has_sizes = partition.topic == plan.name && plan.acks == checkers::Acks::all;
    const std::optional<std::int64_t> bytes = has_sizes ? read.retention_bytes : std::nullopt;
    if (!index || (!read.retention && !bytes)) continue;

    checkers::RetentionPolicy& policy = policies.emplace_back();
    policy = {.partition = *index, .log_start = log_start, .retention_bytes = bytes};
    // Brokers count whole milliseconds.
    if (read.retention) policy.retention = *read.retention - 1ms;
  }
  if (policies.empty()) return policies;

  history.attributes.resize(history.records.size());
  for (const checkers::LogOperation& send : history.operations) {
    for (auto [record, end] = history.sent_range(send); record < end; ++record) {
      history.attributes[record].timestamp = send.invoked;
      history.attributes[record].bytes =
          static_cast<std::int32_t>(std::max<std::size_t>(plan.record_bytes, 16) + overhead_bytes);
    }
  }
  return policies;
}

}  // namespace faultline::harness::verify
