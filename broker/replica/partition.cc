#include "broker/replica/partition.h"

#include <algorithm>
#include <utility>

#include "broker/config/value_text.h"
#include "broker/replica/repair/durable_extents.h"
#include "broker/replica/trace_points.h"

namespace faultline {

LogConfig log_config_of(const TopicConfig& config, Duration disk_timeout) {
  // Durations are capped, because Kafka's users write the largest 64-bit number for "never".
  const auto time = [](std::int64_t ms) { return std::min(ms, longest_ms); };

  LogConfig log;
  log.segment_bytes = config.segment_bytes;
  log.segment_ms = time(config.segment_ms);
  log.index_interval_bytes = config.index_interval_bytes;
  log.retention_ms = time(config.retention_ms);
  log.retention_bytes = std::max<std::int64_t>(config.retention_bytes, -1);
  log.flush_messages = config.flush_messages;
  log.max_message_bytes = config.max_message_bytes;
  log.file_delete_delay_ms = time(config.file_delete_delay_ms);

  log.deletes = config.deletes();
  if (config.compacts()) {
    log.compaction =
        compaction::Policy{.delete_retention_ms = time(config.delete_retention_ms),
                           .lag_ms_min = time(config.min_compaction_lag_ms),
                           .lag_ms_max = config.max_compaction_lag_ms,
                           .dirty_ppm_min = static_cast<std::int64_t>(
                               decimal_value(config.min_cleanable_dirty_ratio).value() * 1e6)};
  }
  log.io_timeout_ms = std::chrono::ceil<std::chrono::milliseconds>(disk_timeout).count();
  return log;
}

Partition::Partition(PartitionHost& host, Uuid topic_id, TopicPartition name,
                     const TopicConfig& config, std::unique_ptr<PartitionLog> log)
    : host_(host),
      topic_id_(topic_id),
      topic_partition_(std::move(name)),
      name_(to_string(topic_partition_)),
      config_(config),
      mark_(host.journal, id()),
      log_(std::move(log), mark_),
      high_watermark_(log_->noted_high_watermark()),
      watched_start_(log_->log_start()),
      repairs_([this] { host_.repair(*this); }, progress_),
      tasks_(host.env.tasks) {
  log_->on_progress([this] { on_log_progress(); });
  log_->on_written([this] { on_log_written(); });
  log_->on_synced([this](std::int64_t end) {
    synced_end_ = end;
    note_extent();
    return host_.extents == nullptr ? Result<>() : host_.extents->wait_written();
  });
  note_extent();
}

// The log may still make progress while the tasks end, so it must stop calling this object.
Partition::~Partition() {
  role_.edit().emplace<Idle>();
  log_->on_progress({});
  log_->on_written({});
  log_->on_synced({});
}

const replication::Leader* Partition::leading() const {
  const auto* role = std::get_if<LeaderRole>(&*role_);
  return role == nullptr ? nullptr : &role->rules;
}

const replication::Follower* Partition::following() const {
  const auto* role = std::get_if<FollowerRole>(&*role_);
  return role == nullptr ? nullptr : &role->rules();
}

BrokerId Partition::leader() const {
  if (leads()) return host_.self;
  const auto* role = std::get_if<FollowerRole>(&*role_);
  return role == nullptr ? replication::no_broker : role->leader();
}

std::int32_t Partition::leader_epoch() const {
  if (const replication::Leader* rules = leading()) return rules->leader_epoch();
  if (const replication::Follower* rules = following()) return rules->leader_epoch();
  return replication::no_epoch;
}

std::int64_t Partition::high_watermark() const {
  if (const replication::Leader* rules = leading()) return rules->high_watermark();
  const replication::Follower* rules = following();
  const std::int64_t known = rules == nullptr ? high_watermark_ : rules->high_watermark();
  // Records below the log start were committed before they were deleted. During a truncation, the
  // old watermark may be above the log end.
  return std::clamp(known, log_->log_start(), log_->log_end());
}

Outcome<> Partition::check_leader_epoch(std::int32_t leader_epoch, ReadFrom from) const {
  bool serves = false;
  switch (from) {
    case ReadFrom::leader: serves = leads(); break;
    case ReadFrom::any_replica: serves = !std::holds_alternative<Idle>(*role_); break;
    case ReadFrom::any_log: serves = !retired_ && !being_cut_; break;
  }
  if (!serves) return ApiError(ErrorCode::not_leader_or_follower);

  switch (replication::check_epoch(leader_epoch, this->leader_epoch())) {
    case replication::EpochCheck::current: return {};
    case replication::EpochCheck::fenced: return ApiError(ErrorCode::fenced_leader_epoch);
    case replication::EpochCheck::unknown: return ApiError(ErrorCode::unknown_leader_epoch);
  }
  return {};
}

// --- events from the log ---

replication::LeaderLog Partition::leader_log() const {
  return {.start = log_->log_start(),
          .durable_end = log_->acknowledgeable_end(),
          .end = log_->written_end()};
}

replication::FollowerLog Partition::follower_log() const {
  return {.start = log_->log_start(), .end = log_->log_end(), .epochs = log_->epochs()};
}

/// Records the log's durable offset range in `DurableExtents`.
void Partition::note_extent() {
  const std::int64_t end = std::max(log_->durable_end(), synced_end_);
  if (host_.extents == nullptr || end == 0) return;
  if (being_cut_ || retired_ || log_->fenced()) return;
  const std::int64_t start = log_->log_start();
  const std::int32_t epoch =
      log_->epochs().last_written(start, end).value_or(replication::no_epoch);
  host_.extents->note(id(), {start, end, epoch, log_->noted_high_watermark()});
}

void Partition::on_log_progress() {
  note_extent();
  if (log_->fenced() && !failure_told_) {
    failure_told_ = true;
    host_.log_failed(*this);
  }

  if (auto* role = std::get_if<LeaderRole>(&role_.edit())) {
    note_taken_back();
    const replication::LeaderEffects effects =
        role->rules.log_moved(leader_log(), host_.env.clock.now());
    role->rules.check_invariants();
    take(effects);
    // Produce requests with acks=1 wait for the leader's disk alone.
    progress_.notify_all();
  } else {
    tell_fetch_changed();
    note_stored();
  }

  // Records that become durable do not wake consumers, because consumers can read them only after
  // the high watermark has moved.
  if (std::exchange(watched_start_, log_->log_start()) != log_->log_start() || log_->fenced())
    watchers_.wake(Reader::consumer);
  watchers_.wake(Reader::follower);
}

// Followers can fetch written records while this broker's sync is still running.
void Partition::on_log_written() {
  ask_for_tick();
  watchers_.wake(Reader::follower);
  plan_flush();
}

// Implements flush.ms for a log that does not sync every write.
void Partition::plan_flush() {
  if (config_.flush_messages == 1 || config_.flush_ms >= longest_ms || retired_) return;
  const Time due = after(host_.env.clock.now(), std::chrono::milliseconds(config_.flush_ms));
  if (due >= flush_due_ || log_->durable_end() == log_->written_end()) return;

  // If a flush fiber is already waiting, notify it of the earlier deadline.
  if (std::exchange(flush_due_, due) != no_deadline) return flush_due_moved_.notify_all();
  tasks_.spawn("partition.flush", [this] {
    Result<> moved;
    while (moved) moved = flush_due_moved_.wait(flush_due_);
    if (moved.error() != Errc::timed_out) return;
    const Time deadline = after(std::exchange(flush_due_, no_deadline), host_.disk_timeout);
    // This call starts the sync. Its result is ignored, because the log reports its own failure.
    static_cast<void>(log_->wait_durable(log_->ticket_up_to(log_->written_end()), deadline));
  });
}

void Partition::take(const replication::LeaderEffects& effects) {
  ask_for_tick();
  if (effects.watermark_moved) {
    log_->note_high_watermark(high_watermark());
    note_extent();
    emit_event(host_.env.trace, WatermarkMoved{log_->directory(), high_watermark()});
  }
  // After the ISR shrinks, this disk may hold the only copy of newly committed records.
  if (effects.isr_changed && host_.extents != nullptr) host_.extents->sync_soon();
  if (effects.watermark_moved) {
    wake_all();
  } else if (effects.isr_changed) {
    progress_.notify_all();
    watchers_.wake(Reader::consumer);
  }
  if (effects.propose) host_.propose(*this, *effects.propose);
}

// Call this whenever the leader's rules get an input, or the log changes without their knowledge.
void Partition::ask_for_tick() {
  if (awaits_tick_ || !leads()) return;
  awaits_tick_ = true;
  host_.wants_tick(*this);
}

void Partition::wake_all() {
  progress_.notify_all();
  watchers_.wake(Reader::consumer);
  watchers_.wake(Reader::follower);
}

// A broker's restart changes the ISRs of thousands of partitions several times. If each change woke
// the other followers too, their fetches for producers would have to read all those partitions.
void Partition::end_outdated_rests() {
  watchers_.wake_followers_unless([this](BrokerId id) { return leading()->may_rest(id); });
}

// --- trimming and settings ---

Result<> Partition::configure(const TopicConfig& config) {
  config_ = config;
  configured_ = false;
  TRY(log_->configure(log_config_of(config, host_.disk_timeout)));
  configured_ = true;
  ask_for_tick();
  plan_flush();
  return {};
}

}  // namespace faultline
