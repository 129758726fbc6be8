#include "harness/systems/broker/monitors/logs/log_snapshots.h"

#include <utility>

namespace faultline::harness {

void read_offsets(const Partition& partition, checkers::PartitionSnapshot& snapshot) {
  snapshot.log_start = partition.log_start_offset();
  snapshot.high_watermark = partition.high_watermark();
  snapshot.durable_end = partition.log().durable_end();
  snapshot.log_end = partition.log().log_end();
  snapshot.must_start_over =
      snapshot.log_start == snapshot.log_end && !partition.log().epochs().latest();
}

std::vector<checkers::NumberedBatch> remembered_by(const Partition& partition) {
  std::vector<checkers::NumberedBatch> batches;
  for (const auto& [id, entry] : partition.log().producers().entries()) {
    for (const replication::RememberedBatch& batch : entry.batches()) {
      batches.push_back({id, entry.epoch, batch.first_sequence, batch.last_sequence,
                         batch.base_offset, batch.last_offset});
    }
  }
  return batches;
}

void compare_producers(BrokerState& state, const LogEvents& events, std::int32_t node,
                       const Partition& partition, std::vector<checkers::NumberedBatch> logged) {
  if (events.has_expired_producers(partition)) return;
  state.run.count(rule_sets::numbered_batches, logged.size());
  state.report(checkers::check_producers({.node = node,
                                          .partition = partition.topic_partition(),
                                          .log_start = partition.log_start_offset(),
                                          .logged = std::move(logged),
                                          .remembered = remembered_by(partition)}));
}

}  // namespace faultline::harness
