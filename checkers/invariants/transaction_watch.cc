#include "checkers/invariants/transaction_watch.h"

#include <algorithm>
#include <utility>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

std::vector<Finding> check_open_transactions(std::span<const OpenTransaction> open,
                                             std::span<const CoordinatedTransaction> coordinated) {
  std::vector<Finding> findings;
  for (const OpenTransaction& transaction : open) {
    const auto will_end_it = [&](const CoordinatedTransaction& known) {
      return known.producer_id == transaction.producer_id &&
             std::ranges::count(known.partitions, transaction.partition) > 0;
    };
    if (std::ranges::any_of(coordinated, will_end_it)) continue;
    add(findings, anomaly::hanging_transaction, transaction.partition,
        "producer {} has a transaction open from offset {}, and no coordinator has the partition "
        "in one",
        transaction.producer_id, part::Offset{transaction.first_offset});
  }
  return findings;
}

std::vector<Finding> TransactionWatch::observe_stability(
    Time now, std::span<const CoordinatedTransaction> coordinated) {
  std::vector<Finding> findings;
  auto before = std::exchange(first_seen_, {});
  for (const CoordinatedTransaction& transaction : coordinated) {
    const std::tuple key(transaction.producer_id, transaction.started_ms, transaction.prepared,
                         transaction.coordinator_epoch);
    const Time since = before.try_emplace(key, now).first->second;
    if (now - since <=
        (transaction.prepared ? marker_time_max : transaction.timeout + timeout_slack)) {
      first_seen_.emplace(key, since);
      continue;
    }
    add(findings, anomaly::transaction_overdue, {},
        "the transaction of {} has been {} for {} ms without a fault", transaction.transactional_id,
        transaction.prepared ? "prepared" : "ongoing", (now - since) / 1ms);
  }
  return findings;
}

}  // namespace faultline::checkers
