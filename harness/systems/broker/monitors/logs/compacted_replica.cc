#include "harness/systems/broker/monitors/logs/compacted_replica.h"

#include <algorithm>

#include "base/random.h"
#include "broker/protocol/record.h"

namespace faultline::harness {

checkers::CompactedReplica compacted_replica(std::int32_t node, const PartitionLog& log,
                                             const std::vector<protocol::BatchView>& batches) {
  checkers::CompactedReplica replica{
      .node = node, .log_start = log.log_start(), .log_end = log.log_end()};
  for (const protocol::BatchView& batch : batches) {
    if (batch.is_control()) continue;
    const bool aborted = log.producers().transactions().aborted_at(batch.producer_id(),
                                                                   batch.last_offset()) != nullptr;
    protocol::RecordIterator records = protocol::RecordIterator::open(batch).value();
    for (protocol::RawRecord record; records.next(record).value();) {
      if (!record.key) continue;
      replica.records.push_back({.offset = records.offset_of(record),
                                 .key = hash_text(as_text(*record.key)),
                                 .value = hash_text(as_text(record.value.value_or(Bytes()))),
                                 .tombstone = !record.value,
                                 .aborted = aborted});
    }
  }

  for (const auto& [id, entry] : log.producers().entries()) {
    if (entry.transaction_start) replica.open_transactions[id] = *entry.transaction_start;
  }
  return replica;
}

void leave_out_removed(std::vector<checkers::RecordAt>& records,
                       const checkers::CompactedReplica& replica) {
  std::erase_if(records, [&](const checkers::RecordAt& record) {
    const bool in_log = record.offset >= replica.log_start && record.offset < replica.log_end;
    return in_log && !std::ranges::binary_search(replica.records, record.offset, {},
                                                 &checkers::KeyedRecord::offset);
  });
}

}  // namespace faultline::harness
