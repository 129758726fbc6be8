// The produce path: a leader appends the batches of clients, and delays the responses until the
// records are safely stored.
#include <algorithm>

#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/protocol/produced_batch.h"
#include "broker/replica/partition.h"
#include "broker/replica/produce_rules.h"
#include "broker/replica/trace_points.h"

namespace faultline {
namespace {

constexpr std::int16_t acks_all = -1;

ApiError producer_error(const replication::ProducerBatch& batch, replication::ProducerError why) {
  const std::string who =
      "producer " + std::to_string(batch.producer_id) + ", epoch " + std::to_string(batch.epoch);
  if (why == replication::ProducerError::invalid_producer_epoch) {
    return ApiError(ErrorCode::invalid_producer_epoch, who + " has been followed by a later epoch");
  }
  if (why == replication::ProducerError::transaction_open) {
    return ApiError(ErrorCode::invalid_txn_state,
                    who + " has a transaction open, and the batch is not transactional");
  }
  return ApiError(
      ErrorCode::out_of_order_sequence_number,
      who + ": sequence " + std::to_string(batch.first_sequence) + " does not follow the last one");
}

// Clients retry after this error code, so their writes resume when there is space again.
ApiError disk_is_full(BrokerId broker) {
  return ApiError(ErrorCode::kafka_storage_error, "the disk of broker " + std::to_string(broker) +
                                                      " is full: no space for records");
}

}  // namespace

Outcome<AppendedBatch> Partition::append(const protocol::Records& records, std::int16_t acks,
                                         protocol::Version produce_version,
                                         const TransactionGuard* guard, const CheckedBatch* early) {
  // The topic's settings may change during a check.
  const Slice bytes = records.joined();
  std::optional<CheckedBatch> own;
  const CheckedBatch* last = early;
  while (last == nullptr || !last->holds_for(bytes, config_, produce_version)) {
    const std::int64_t now_ms = to_unix_ms(host_.env.clock.wall_now());
    const protocol::ProduceRules present = produce_rules_of(config_, produce_version, now_ms);
    last = &own.emplace(
        CheckedBatch{bytes, now_ms, present, host_.batches.check(host_.env.jobs, bytes, present)});
  }
  const Result<protocol::ProducedBatch>& checked = last->result;

  const NoSuspend decision;
  const replication::Leader* rules = leading();
  if (rules == nullptr) return ApiError(ErrorCode::not_leader_or_follower);
  if (acks == acks_all && !rules->enough_replicas()) {
    return ApiError(ErrorCode::not_enough_replicas,
                    std::to_string(rules->isr().committed().isr.size()) +
                        " in sync, min.insync.replicas is " +
                        std::to_string(config_.min_insync_replicas));
  }

  if (!checked)
    return ApiError(protocol::produce_error_code(checked.error().code), checked.error().detail);
  const protocol::BatchView& batch = checked->batch;
  const bool append_time = config_.message_timestamp_type == "LogAppendTime";
  if (std::optional<AppendedBatch> original = TRY(check_producer(batch, produce_version))) {
    if (!append_time) original->log_append_time_ms = -1;
    return *original;
  }

  TRY(check_new_batch(config_, *checked));
  if (!log_->context().has_space_for(DiskUse::produced)) return disk_is_full(host_.self);
  if (batch.is_transactional()) TRY(admit_to_transaction(batch, produce_version, guard));

  AppendedBatch appended;
  if (append_time) {
    appended.log_append_time_ms = to_unix_ms(host_.env.clock.wall_now());
    batch.set_timestamps(protocol::TimestampType::log_append_time, appended.log_append_time_ms);
  } else {
    // The greatest timestamp comes from the records, not from the client's header: searches by time
    // and retention depend on it.
    batch.set_timestamps(protocol::TimestampType::create_time, checked->max_timestamp);
  }

  const Result<AppendInfo> info = log_->append(batch, rules->leader_epoch());
  if (!info && info.error() == Errc::no_space) return disk_is_full(host_.self);
  if (!info && info.error() == Errc::resource_exhausted)
    host_.limit_refusals.note(host_.env, write_limits::unwritten_bytes, name_);
  if (!info)
    return ApiError(info.error() == Errc::too_large ? ErrorCode::message_too_large
                                                    : ErrorCode::kafka_storage_error,
                    info.error().detail);

  if (batch.has_producer_id() && !host_.refused.empty())
    host_.refused.stored({topic_partition_, batch.producer_id(), batch.producer_epoch()},
                         batch.last_sequence());
  appended.base_offset = info->base_offset;
  appended.stored_bytes = batch.size();
  appended.ticket = {info->ticket, rules->leader_epoch()};
  return appended;
}

Outcome<AppendedBatch> Partition::append_own(const protocol::BatchView& batch) {
  if (!leads()) return ApiError(ErrorCode::not_leader_or_follower);
  const Result<AppendInfo> info = log_->append_own(batch, leader_epoch());
  if (!info) return append_failure(info.error());
  return AppendedBatch{.base_offset = info->base_offset, .ticket = {info->ticket, leader_epoch()}};
}

std::optional<std::string_view> Partition::full_producer_limit() const {
  // Every partition may have this many producers even at the broker's limit, so that busy
  // partitions cannot starve the others.
  constexpr std::size_t guaranteed_producers = 16;
  const std::size_t count = log_->producers().entries().size();
  if (count >= host_.producers_max) return write_limits::partition_producers;
  if (count >= guaranteed_producers && log_->producers_full())
    return write_limits::broker_producers;
  return std::nullopt;
}

ApiError Partition::refuse_for(std::string_view limit) const {
  host_.limit_refusals.note(host_.env, limit, name_);
  return ApiError(ErrorCode::throttling_quota_exceeded,
                  "the limit " + std::string(limit) + " is reached");
}

// Returns the original batch if `batch` is a duplicate, or nullopt if `batch` may be appended.
Outcome<std::optional<AppendedBatch>> Partition::check_producer(const protocol::BatchView& batch,
                                                                protocol::Version produce_version) {
  if (!batch.has_producer_id()) return std::optional<AppendedBatch>();
  if (!has_capacity_for_producer() && !log_->producers().entries().contains(batch.producer_id()))
    return refuse_for(*full_producer_limit());

  replication::ProducerBatch claimed;
  claimed.producer_id = batch.producer_id();
  claimed.epoch = batch.producer_epoch();
  claimed.first_sequence = batch.base_sequence();
  claimed.last_sequence = batch.last_sequence();
  claimed.transactional = batch.is_transactional();

  const replication::ProducerVerdict verdict = log_->producers().check(claimed);
  const auto* rejection = std::get_if<replication::ProducerError>(&verdict);
  const bool is_out_of_order =
      rejection != nullptr && *rejection == replication::ProducerError::out_of_order_sequence;
  if (is_out_of_order || log_->producers().find(claimed.producer_id) == nullptr)
    TRY(check_predecessors(claimed, produce_version));
  if (rejection != nullptr) {
    if (is_out_of_order) {
      emit_event(host_.env.trace, BatchOutOfOrder{name_, claimed.producer_id, claimed.epoch,
                                                  claimed.first_sequence, claimed.last_sequence});
    }
    return producer_error(claimed, *rejection);
  }

  const auto* duplicate = std::get_if<replication::DuplicateBatch>(&verdict);
  if (duplicate == nullptr) return std::optional<AppendedBatch>();

  AppendedBatch appended;
  appended.base_offset = duplicate->original.base_offset;
  appended.log_append_time_ms = duplicate->original.timestamp_ms;
  emit_event(host_.env.trace,
             BatchRepeated{name_, duplicate->original.last_offset, high_watermark()});
  reachable(probes::duplicate_recognised);
  // The original batch may not be committed yet, so the retry must also wait for that batch.
  appended.ticket = {log_->ticket_up_to(duplicate->original.last_offset + 1), leader_epoch()};
  if (bug(bugs::duplicate_acknowledged_early))
    appended.ticket = {log_->ticket_up_to(log_->log_start()), leader_epoch()};
  return std::optional(appended);
}

// Checks a batch that does not directly follow its producer's last batch in the log. Fails if an
// earlier batch may still arrive.
Outcome<> Partition::check_predecessors(const replication::ProducerBatch& batch,
                                        protocol::Version produce_version) {
  // Known bug: only the sequence number is checked.
  if (bug(bugs::full_disk_duplicates)) return {};
  if (!log_->context().has_space_for(DiskUse::produced)) return disk_is_full(host_.self);

  // Another leader may have stored batches that this broker has refused.
  const replication::ProducerStream stream{topic_partition_, batch.producer_id, batch.epoch};
  const replication::ProducerEntry* known = log_->producers().find(batch.producer_id);
  if (known != nullptr && known->epoch == batch.epoch && !known->batches().empty())
    host_.refused.stored(stream, known->batches().back().last_sequence);

  // A transaction with its own epoch must begin at sequence 0 anyway (see admit_to_transaction()).
  const bool has_own_epoch =
      batch.transactional && produce_version >= produce_adds_partitions_since;
  if (known == nullptr && !has_own_epoch && may_lack_first_batch())
    host_.refused.presume_refused(stream, batch.first_sequence);

  if (!host_.refused.defers(stream, batch.first_sequence, host_.env.clock.now())) return {};
  reachable(probes::batch_deferred);
  // Every client retries this code with the same epoch and sequence.
  return ApiError(ErrorCode::not_enough_replicas,
                  "an earlier batch of the producer has to be sent again first");
}

// Returns whether a producer may have sent its first batch to an earlier leader, or to a broker
// that did not know the topic yet. If not, a producer can be unknown to the log only because its
// state has expired.
bool Partition::may_lack_first_batch() const {
  constexpr Duration client_request_timeout = 30s;  // This is the default of request.timeout.ms.
  if (!host_.awaits_first_batches) return false;
  if (log_->log_end() == 0) return true;

  const auto& role = std::get<LeaderRole>(*role_);
  const bool may_have_predecessor =
      role.rules.leader_epoch() > 0 && !role.rules.followers().empty();
  return may_have_predecessor && host_.env.clock.now() - role.since < client_request_timeout;
}

// Marks the batches that the log has rolled back as refused. This cannot be left to their request
// handlers, because a producer's next batch may arrive before they notice the failure.
void Partition::note_taken_back() {
  for (const replication::ProducerBatch& batch : log_->batches_taken_back())
    host_.refused.refused({topic_partition_, batch.producer_id, batch.epoch},
                          {batch.first_sequence, batch.last_sequence});
}

ApiError Partition::append_failure(const Error& error) {
  if (error == Errc::closed)
    return ApiError(ErrorCode::not_leader_or_follower, "the partition is not led here any more");
  return ApiError(ErrorCode::kafka_storage_error, to_string(error));
}

Outcome<> Partition::wait_committed(const CommitTicket& ticket, std::int16_t acks, Time deadline) {
  for (;;) {
    if (const std::optional<Error> failure = log_->failure_of(ticket.append))
      return append_failure(*failure);
    const replication::Leader* rules = leading();
    if (rules == nullptr || rules->leader_epoch() != ticket.leader_epoch) {
      return ApiError(ErrorCode::not_leader_or_follower,
                      "the leader has changed: it is not known what became of the records");
    }

    const bool stable = log_->acknowledgeable_end() >= ticket.append.end_offset;
    if (acks != acks_all && stable) return {};
    if (acks == acks_all) {
      const replication::Completion completion =
          rules->completion_of(ticket.leader_epoch, ticket.append.end_offset);
      if (completion == replication::Completion::done) return {};
      if (completion == replication::Completion::not_enough_replicas_after_append) {
        return ApiError(ErrorCode::not_enough_replicas_after_append);
      }
    }

    // A fenced log makes no more records durable, and another broker will lead soon. The client
    // should look for the new leader now instead of waiting for followers.
    if (log_->fenced()) return append_failure(log_->fence_reason());

    const Result<> woken = progress_.wait(deadline);
    if (woken) continue;
    if (woken.error() == Errc::timed_out) {
      return ApiError(ErrorCode::request_timed_out,
                      "the records are appended, but not yet as safe as was asked for");
    }
    return ApiError(woken.error());
  }
}

}  // namespace faultline
