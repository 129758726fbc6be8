#include "harness/systems/broker/monitors/logs/recovery_monitor.h"

#include <algorithm>
#include <memory>
#include <string>

#include "broker/protocol/record.h"
#include "broker/protocol/record_batch.h"
#include "harness/systems/broker/monitors/logs/compacted_replica.h"
#include "harness/systems/broker/monitors/logs/exemptions.h"
#include "harness/systems/broker/monitors/logs/log_snapshots.h"
#include "harness/systems/kafka/workloads/payload.h"

namespace faultline::harness {
namespace {

constexpr std::size_t read_bytes = 1 << 20;

struct LogContents {
  std::vector<checkers::BatchSnapshot> batches;
  std::vector<checkers::RecordAt> records;
  std::vector<checkers::NumberedBatch> numbered;
  std::vector<protocol::BatchView> views;
  bool whole = false;  // Whether the log was read to its end.
};

checkers::NumberedBatch numbered(const protocol::BatchView& batch) {
  return {.producer_id = batch.producer_id(),
          .epoch = batch.producer_epoch(),
          .first_sequence = batch.base_sequence(),
          .last_sequence = batch.base_sequence() < 0 ? -1 : batch.last_sequence(),
          .base_offset = batch.base_offset(),
          .last_offset = batch.last_offset()};
}

// Appends the offset and the payload number of each record in the batch to `records`. Returns false
// if the batch cannot be read.
bool add_records(const protocol::BatchView& batch, std::vector<checkers::RecordAt>& records) {
  if (batch.is_control()) return true;
  Result<protocol::RecordIterator> iterator = protocol::RecordIterator::open(batch);
  if (!iterator) return false;
  for (protocol::RawRecord record;;) {
    const Result<bool> found = iterator->next(record);
    if (!found || !*found) return found.has_value();
    const Bytes payload =
        record.value ? *record.value
                     : record.headers.last(std::min(record.headers.size(), payload_bytes_min));
    // The batch's checksum has already been verified.
    const std::optional<std::int64_t> number = peek_payload(payload);
    records.push_back({protocol::wrapping_sum(batch.base_offset(), record.offset_delta),
                       number ? *number : number_of_garbage(payload)});
  }
}

LogContents read_whole_log(Partition& partition) {
  LogContents contents;
  std::int64_t offset = partition.log_start_offset();
  const std::int64_t end = partition.log_end_offset();
  while (offset < end) {
    const Result<ReadResult> found = partition.edit_log()->read(
        offset, {.upper_bound = end, .max_bytes = read_bytes, .min_one_batch = true});
    if (!found || found->batches.empty()) return contents;

    for (const Slice& bytes : found->batches) {
      protocol::BatchIterator batches(bytes);
      for (;;) {
        const Result<std::optional<protocol::BatchView>> batch = batches.next();
        if (!batch) return contents;
        if (!*batch) break;
        contents.views.push_back(**batch);
        contents.batches.push_back({(*batch)->base_offset(), (*batch)->last_offset(),
                                    (*batch)->partition_leader_epoch(), (*batch)->crc()});
        if ((*batch)->has_producer_id()) contents.numbered.push_back(numbered(**batch));
        if (!add_records(**batch, contents.records)) return contents;
      }
    }
    offset = found->next_offset;
  }

  contents.whole = true;
  return contents;
}

}  // namespace

void RecoveryMonitor::read_recovered(const BrokerHost& host, Broker& broker) {
  const std::int32_t node = host.node_id();
  for (auto& [id, logs] : recovered_) logs.erase(node);
  // A replica that a reassignment has removed and added again has a new log.
  for (const checkers::Subject& partition : moved_.take_at_start(node))
    last_whole_.erase({node, partition});
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions())
    check_log(host, *partition);
}

void RecoveryMonitor::check_log(const BrokerHost& host, Partition& partition) {
  const std::int32_t node = host.node_id();
  LogContents contents = read_whole_log(partition);
  if (state_.run.skips(!contents.whole,
                       "recovered logs that could not be read, because a fault was in the way"))
    return;

  checkers::PartitionSnapshot now{
      .node = node,
      .partition = state_.remade.subject(partition.topic_partition(), partition.topic_id()),
      .incarnation = host.starts()};
  read_offsets(partition, now);
  now.batches = std::move(contents.batches);
  state_.report(rule_sets::batches, checkers::check_snapshot(now), now.batches->size());

  // Set `compacted` only after that check, because a compacted log's batches are contiguous too.
  now.compacted = state_.topics[partition.topic_partition().topic].compacts;
  Recovered& log = recovered_[partition.id()][node];
  log = {
      .log_start = now.log_start, .log_end = now.log_end, .records = std::move(contents.records)};
  if (now.compacted) log.compacted = compacted_replica(node, partition.log(), contents.views);

  verify_acknowledged(partition, now, log);
  compare_producers(state_, events_, node, partition, std::move(contents.numbered));
  const bool was_copied_anew = is_cluster(state_.scenario) &&
                               cluster_.damage().affected_log(partition.topic_partition(), node);
  if (!state_.run.skips(
          moved_.contains(now.partition, node) || was_copied_anew,
          "recovered logs that were moved or damaged, because they may be new copies"))
    compare(std::move(now));
  ++checks_;
}

void RecoveryMonitor::read_at_rest(Env& /*env*/, Broker& broker) {
  const std::vector<std::shared_ptr<Partition>> partitions = broker.replicas().partitions();
  for (const std::shared_ptr<Partition>& partition : partitions) {
    // A log that has failed cannot be read.
    if (is_being_cut(state_, *partition) || partition->log().fenced()) continue;
    const std::int64_t end = partition->log_end_offset();
    LogContents contents = read_whole_log(*partition);
    if (!state_.run.skips(!contents.whole || partition->log_end_offset() != end,
                          "producer states of logs that grew or failed while they were read"))
      compare_producers(state_, events_, broker.node_id(), *partition,
                        std::move(contents.numbered));
  }
}

// The node's new logs must not be compared with those of its lost disk.
void RecoveryMonitor::wiped(const BrokerHost& host) {
  std::erase_if(last_whole_,
                [&](const auto& entry) { return entry.first.first == host.node_id(); });
}

// A single broker's log must have every acknowledged record. AuditMonitor checks clusters,
// because it knows which replicas must be complete.
void RecoveryMonitor::verify_acknowledged(const Partition& partition,
                                          const checkers::PartitionSnapshot& now,
                                          const Recovered& log) {
  if (is_cluster(state_.scenario) || is_unsynced(state_, partition.topic_partition().topic)) return;
  // An older incarnation of the topic is about to be deleted.
  if (!state_.remade.is_newest(partition.topic_partition().topic, partition.topic_id())) return;

  std::vector<checkers::RecordAt> acknowledged =
      state_.acknowledged_in(partition.topic_partition());
  if (log.compacted) leave_out_removed(acknowledged, *log.compacted);
  state_.run.count(rule_sets::recovered_records, acknowledged.size());
  records_looked_up_ += acknowledged.size();
  state_.report(checkers::check_acknowledged(now, acknowledged, log.records));
}

void RecoveryMonitor::compare(checkers::PartitionSnapshot now) {
  const auto [before, is_first] = last_whole_.try_emplace({now.node, now.partition});
  if (!is_first && !is_unsynced(state_, now.partition.partition->topic))
    state_.report(rule_sets::reread_logs, checkers::check_progress(before->second, now));
  before->second = std::move(now);
}

}  // namespace faultline::harness
