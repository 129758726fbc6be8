#include "harness/systems/broker/monitors/logs/log_monitor.h"

#include "broker/protocol/record.h"
#include "broker/protocol/record_batch.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/monitors/logs/compacted_replica.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/workloads/payload.h"

namespace faultline::harness {
namespace {

constexpr std::size_t read_bytes = 1 << 20;

checkers::PartitionSnapshot marks_of(std::int32_t node, std::uint64_t incarnation,
                                     Partition& partition) {
  checkers::PartitionSnapshot snapshot;
  snapshot.node = node;
  snapshot.partition = partition.topic_partition();
  snapshot.incarnation = incarnation;
  snapshot.log_start = partition.log_start_offset();
  snapshot.high_watermark = partition.high_watermark();
  snapshot.durable_end = partition.log().durable_end();
  snapshot.log_end = partition.log().log_end();
  snapshot.must_start_over =
      snapshot.log_start == snapshot.log_end && !partition.log().epochs().latest();
  return snapshot;
}

// Returns the finding for an inconsistency that a log reports about itself.
checkers::Finding inconsistency_finding(const checkers::PartitionSnapshot& now,
                                        const std::string& broken) {
  return {.anomaly = std::string(checkers::anomaly::log_at_odds),
          .subject = now.partition,
          .sentence = checkers::say("{} on {}: {}", now.partition.name,
                                    checkers::part::Node{now.node}, broken)};
}

checkers::NumberedBatch numbered(const protocol::BatchView& batch) {
  return {.producer_id = batch.producer_id(),
          .epoch = batch.producer_epoch(),
          .first_sequence = batch.base_sequence(),
          .last_sequence = batch.base_sequence() < 0 ? -1 : batch.last_sequence(),
          .base_offset = batch.base_offset(),
          .last_offset = batch.last_offset()};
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

// Calls use(partition) for each online partition.
template <class Use>
void for_each_partition(Broker& broker, Use&& use) {
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) use(partition);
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

}  // namespace

void LogMonitor::check(std::uint64_t incarnation, Broker& broker) {
  for_each_partition(
      broker, [&](const auto& partition) { check_one(broker.node_id(), incarnation, partition); });
}

void LogMonitor::check_one(std::int32_t node, std::uint64_t incarnation,
                           const std::shared_ptr<Partition>& partition) {
  if (is_being_cut(state_, *partition)) return;
  checkers::PartitionSnapshot now = marks_of(node, incarnation, *partition);
  state_.report(rule_sets::logs, checkers::check_snapshot(now));
  if (const std::optional<std::string> broken = partition->log().check_invariants())
    state_.report({inconsistency_finding(now, *broken)});

  Marks& before = last_marks_[{node, now.partition}];
  const std::uint64_t times_started_over = partition->log().times_started_over();
  const bool copies_anew = state_.run.skips(
      partition->log().config().compaction && before.times_started_over != times_started_over,
      "steps of compacted logs that started over, because a follower may have to fetch all again");
  if (before.replica.lock() == partition && !copies_anew)
    state_.report(rule_sets::log_steps, checkers::check_progress(before.snapshot, now));
  before = {partition, std::move(now), times_started_over};
  ++checks_;
}

void LogMonitor::check_all(std::uint64_t incarnation, Broker& broker) {
  const std::int32_t node = broker.node_id();
  for (auto& [topic, partitions] : recovered_) {
    for (auto& [index, logs] : partitions) logs.erase(node);
  }
  state_.report(restarts_.check_recovered(broker));
  forget_taken_away(node);

  for_each_partition(broker, [&](const std::shared_ptr<Partition>& shared) {
    Partition& partition = *shared;
    Contents contents = read(partition);
    if (state_.run.skips(!contents.whole,
                         "recovered logs that could not be read, because a fault was in the way"))
      return;

    checkers::PartitionSnapshot now = marks_of(node, incarnation, partition);
    now.partition = state_.remade.subject(partition.topic_partition(), partition.topic_id());
    now.batches = std::move(contents.batches);
    state_.report(rule_sets::batches, checkers::check_snapshot(now), now.batches->size());

    // Set `compacted` only after that check, because a compacted log's batches are contiguous too.
    const std::string& topic = partition.topic_partition().topic;
    now.compacted = compacts(state_.scenario, topic) ||
                    state_.topic_values(topic, "cleanup.policy", "log.cleanup.policy", "")
                            .front()
                            .find("compact") != std::string::npos;
    Recovered& log = recovered_[partition.topic_id()][partition.id().partition][node];
    log = {
        .log_start = now.log_start, .log_end = now.log_end, .records = std::move(contents.records)};
    if (now.compacted) log.compacted = compacted_replica(node, partition.log(), contents.views);

    verify_acknowledged(partition, now, log);
    compare_producers(state_, node, partition, std::move(contents.numbered));
    const bool was_copied_anew = is_cluster(state_.scenario) &&
                                 state_.damage.affected_log(partition.topic_partition(), node);
    if (!state_.run.skips(
            state_.taken_away.contains({now.partition, node}) || was_copied_anew,
            "recovered logs that were moved or damaged, because they may be new copies"))
      compare(std::move(now));
    ++checks_;
  });
}

void LogMonitor::check_producers(Broker& broker) {
  const std::vector<std::shared_ptr<Partition>> partitions = broker.replicas().partitions();
  for (const std::shared_ptr<Partition>& partition : partitions) {
    // A log that has failed cannot be read.
    if (is_being_cut(state_, *partition) || partition->log().fenced()) continue;
    const std::int64_t end = partition->log_end_offset();
    Contents contents = read(*partition);
    if (!state_.run.skips(!contents.whole || partition->log_end_offset() != end,
                          "producer states of logs that grew or failed while they were read"))
      compare_producers(state_, broker.node_id(), *partition, std::move(contents.numbered));
  }
}

bool has_expired_producers(const BrokerState& state, const Partition& partition) {
  return state.run.skips(
      state.with_expired_producers.contains(partition.name()),
      "producer states after an expiry, because each replica expires by its own timer");
}

void compare_producers(BrokerState& state, std::int32_t node, const Partition& partition,
                       std::vector<checkers::NumberedBatch> logged) {
  if (has_expired_producers(state, partition)) return;
  state.run.count(rule_sets::numbered_batches, logged.size());
  state.report(checkers::check_producers({.node = node,
                                          .partition = partition.topic_partition(),
                                          .log_start = partition.log_start_offset(),
                                          .logged = std::move(logged),
                                          .remembered = remembered_by(partition)}));
}

void LogMonitor::check_refusal(Broker& broker, const BatchOutOfOrder& batch) {
  checkers::NumberedBatch refused;
  refused.producer_id = batch.producer_id;
  refused.epoch = batch.producer_epoch;
  refused.first_sequence = batch.first_sequence;
  refused.last_sequence = batch.last_sequence;

  for_each_partition(broker, [&](const std::shared_ptr<Partition>& partition) {
    if (partition->name() != batch.partition) return;
    state_.run.count(rule_sets::refusals);
    if (auto finding = checkers::check_refusal(broker.node_id(), partition->topic_partition(),
                                               refused, remembered_by(*partition)))
      state_.report({*std::move(finding)});
  });
}

// A replica that a reassignment has removed and added again has a new log.
void LogMonitor::forget_taken_away(std::int32_t node) {
  std::erase_if(state_.taken_away, [&](const auto& entry) {
    const auto& [replica, given_back] = entry;
    if (replica.second == node) last_whole_.erase({node, replica.first});
    return replica.second == node && given_back;
  });
}

// A single broker's log must have every acknowledged record. ClusterMonitor checks clusters,
// because it knows which replicas must be complete.
void LogMonitor::verify_acknowledged(const Partition& partition,
                                     const checkers::PartitionSnapshot& now, const Recovered& log) {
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

void LogMonitor::compare(checkers::PartitionSnapshot now) {
  const auto [before, is_first] = last_whole_.try_emplace({now.node, now.partition});
  if (!is_first && !is_unsynced(state_, now.partition.partition->topic))
    state_.report(rule_sets::reread_logs, checkers::check_progress(before->second, now));
  before->second = std::move(now);
}

LogMonitor::Contents LogMonitor::read(Partition& partition) {
  Contents contents;
  std::int64_t offset = partition.log_start_offset();
  const std::int64_t end = partition.log_end_offset();
  while (offset < end) {
    const Result<ReadResult> found = partition.log().read(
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

}  // namespace faultline::harness
