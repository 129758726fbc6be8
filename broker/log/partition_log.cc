// This file opens, fences, configures and closes a log, and implements its wait functions. Each
// other part of a log's work has its own file: append.cc, writer.cc, flusher.cc, save.cc,
// log_read.cc, take_back.cc, truncate.cc, trim.cc, repair.cc.
//
// An append learns of its failure by a ticket, because an offset that was taken back is given
// again. With flush.messages above 1, a segment that has stopped growing is synced at the latest
// before retention looks at it.
#include "broker/log/partition_log.h"

#include <utility>

#include "broker/catalog/bugs.h"
#include "broker/log/own_fiber.h"
#include "broker/log/trace_points.h"

namespace faultline {
namespace {

/// Moves the saved checkpoint, epochs and producers out of `recovered`.
CheckpointFiles::Contents take_contents(RecoveredLog& recovered) {
  return {.log = recovered.has_checkpoint ? std::optional(recovered.checkpoint) : std::nullopt,
          .epochs = std::move(recovered.saved_epochs),
          .producers = std::move(recovered.saved_producers)};
}

}  // namespace

PartitionLog::PartitionLog(const LogContext& context, std::string directory,
                           const LogConfig& config, RecoveredLog&& recovered)
    : context_(context),
      directory_(std::move(directory)),
      config_(config),
      segments_(context, directory_, config_, std::move(recovered.segments)),
      checkpoints_(context, directory_, config_, take_contents(recovered)),
      compaction_(recovered.compaction),
      page_cache_(recovered.checkpoint.page_cache || !config.group_commit()),
      epochs_(std::move(recovered.epochs)),
      log_start_(recovered.checkpoint.log_start),
      log_end_(recovered.log_end),
      written_end_(recovered.log_end),
      durable_end_(recovered.log_end),
      high_watermark_(recovered.checkpoint.high_watermark),
      tail_(static_cast<std::size_t>(config.tail_cache_bytes), context.commons),
      producer_count_(context.commons, &LogCommons::producers, recovered.producers.size()),
      aborted_count_(context.commons, &LogCommons::aborted_transactions, 0),
      retention_(context, config_),
      deleted_(context, config_, closing_, tasks_),
      tasks_(context.tasks) {
  producers_.restore(std::move(recovered.producers), context.clock.now(),
                     recovered.ended_transactions);
  producers_.transactions().watermark_reached(noted_high_watermark());
  producers_.transactions().drop_before(log_start_);
  count_producers();
}

PartitionLog::~PartitionLog() = default;

Result<std::unique_ptr<PartitionLog>> PartitionLog::open(
    const LogContext& context, std::string directory, LogOpen mode, const LogConfig& config,
    RecoveryReport& report, const std::optional<DurableExtent>& known) {
  TRY(config.validate());
  const DiskTimeout timeout{context.clock, config.io_timeout()};
  if (mode == LogOpen::create) TRY(create_directories(context.disk, directory, timeout.deadline()));

  Result<RecoveredLog> recovered = recover_log(context, directory, mode, config, report, known);
  context.trace.emit(recovered ? trace_log_opened : trace_log_refused,
                     {{"log", directory},
                      {"verdict", verdict_text(report)},
                      {"start", report.log_start},
                      {"end", report.log_end},
                      {"checked_bytes", report.checked_bytes},
                      {"cut_bytes", report.cut_bytes},
                      {"detail", report.detail}});
  if (!recovered) return recovered.error();

  const bool has_checkpoint = recovered->has_checkpoint;
  std::unique_ptr<PartitionLog> log(
      new PartitionLog(context, std::move(directory), config, std::move(*recovered)));
  // A new log must save its checkpoint, because recovery assumes that a log without a checkpoint
  // has lost its files. After a repair, the checkpoint only speeds up the next recovery. So the
  // error is ignored, and an intact log can be served even from a full disk.
  if (report.verdict == RecoveryReport::Verdict::created) {
    TRY(log->save_checkpoint(Closing::no));
  } else if (report.checked_bytes + report.cut_bytes != 0 || !has_checkpoint) {
    (void)log->save_checkpoint(Closing::no);
  }

  // The log may acknowledge unsynced records only after it has recorded this mode on the disk. If
  // that write fails, the log syncs before each acknowledgement until configure() succeeds.
  if (!config.group_commit() && !log->note_page_cache(true)) log->config_.flush_messages = 1;
  log->plan_summaries(log->durable_end_);
  log->start_summarizer();
  return log;
}

void PartitionLog::count_producers() {
  producer_count_.set(producers_.entries().size());
  aborted_count_.set(producers_.transactions().aborted_count());
}

std::int64_t PartitionLog::last_stable_offset(std::int64_t high_watermark) const {
  // While the producer state is being rebuilt, the open transactions are unknown.
  const std::int64_t stable =
      reading_back_producers_ ? 0 : producers_.transactions().last_stable_offset(high_watermark);
  return std::min(std::max(stable, log_start_), high_watermark);
}

bool PartitionLog::has_capacity_for_transaction() const {
  // Every log may keep this many aborted transactions even when the broker-wide limit is reached.
  // Partitions with many aborts then do not block other partitions.
  constexpr std::size_t aborted_guaranteed = 100;
  constexpr std::size_t aborted_max = 250'000;  // Each checkpoint writes all aborted transactions.
  const std::size_t count = producers_.transactions().aborted_count();
  const bool broker_full =
      context_.commons != nullptr && context_.commons->aborted_transactions.full();
  return count < (broker_full ? aborted_guaranteed : aborted_max);
}

Result<> PartitionLog::check_open() const {
  if (fence_.has_value()) return *fence_;
  if (closed_) return Error(Errc::closed, directory_);
  return {};
}

std::optional<Error> PartitionLog::failure_of(const AppendTicket& ticket) const {
  const std::optional<Errc> why = taken_back_.reason(ticket);
  if (!why.has_value()) return std::nullopt;
  if (*why == Errc::io_error) return fence_;
  return Error(*why, directory_ + ": the append was taken back");
}

Result<> PartitionLog::wait_written(const AppendTicket& ticket, Time deadline) {
  for (;;) {
    if (std::optional<Error> failure = failure_of(ticket)) return *failure;
    if (written_end_ >= ticket.end_offset) return {};
    TRY(written_progress_.wait(deadline));
  }
}

Result<> PartitionLog::wait_durable(const AppendTicket& ticket, Time deadline) {
  for (;;) {
    if (std::optional<Error> failure = failure_of(ticket)) return *failure;
    if (durable_end_ >= ticket.end_offset) return {};
    if (fence_.has_value()) return *fence_;  // The batch was written, but never synced.
    start_flusher();  // With flush.messages above 1, the next regular sync may be much later.
    TRY(progress_.wait(deadline));
  }
}

Result<> PartitionLog::wait_acknowledgeable(const AppendTicket& ticket, Time deadline) {
  if (!config_.group_commit()) TRY(wait_written(ticket, deadline));
  // The setting may have changed during the wait.
  return config_.group_commit() ? wait_durable(ticket, deadline) : Result<>();
}

void PartitionLog::fence(const Error& cause) {
  if (fence_.has_value()) return;
  // Corruption keeps its own error code, because no disk operation has failed. Recovery will find
  // out which data is still intact.
  const Errc code = cause == Errc::corrupt ? Errc::corrupt : Errc::io_error;
  fence_ = Error(code, directory_ + " is fenced: " + to_string(cause), cause.injected);
  context_.trace.emit(
      trace_log_fenced,
      {{"log", directory_}, {"cause", to_string(cause.code)}, {"durable_end", durable_end_}});
  forget_from(written_end_, Errc::io_error);
  tell_progress();
}

void PartitionLog::tell_progress() {
  written_progress_.notify_all();
  progress_.notify_all();
  if (listener_) listener_();
}

Result<> PartitionLog::begin_epoch(std::int32_t epoch) {
  // Known bug: an epoch is recorded only when its first batch is appended.
  if (bug(bugs::kafka_7415)) return {};
  TRY(check_open());
  // Restored metadata repeat old epochs. In an empty log, no record depends on the later ones.
  if (epochs_.latest() > epoch && log_start() == log_end_) epochs_ = {};
  if (epochs_.latest().value_or(0) > epoch) {
    return Error(Errc::invalid_argument, directory_ + ": holds leader epoch " +
                                             std::to_string(*epochs_.latest()) +
                                             ", and is now to be led in " + std::to_string(epoch));
  }

  epochs_.assign(epoch, log_end_);
  // The cache may have the epoch already, from an attempt whose save failed.
  return epochs_.entries() == checkpoints_.contents().epochs ? Result<>()
                                                             : save_checkpoint(Closing::no);
}

// The lock keeps out start_over_at(), which creates and removes its own damage marker.
Result<> PartitionLog::note_damage() {
  const Mutex::Guard segments_guard = TRY(segments_.lock());
  TRY(checkpoints_.mark_damaged());
  return {};
}

Result<> PartitionLog::forget_damage() {
  const Mutex::Guard segments_guard = TRY(segments_.lock());
  // The old checkpoint may have a high watermark above the log end, which counts as damage.
  TRY(write_checkpoint());
  for (const std::string_view note : {salvage_file, torn_file, damage_file})
    TRY(checkpoints_.remove_note(note));
  return {};
}

Result<> PartitionLog::close() {
  closed_ = true;
  closing_.set();
  TRY(written_progress_.wait_until(
      [&] { return fence_.has_value() || (written_end_ == log_end_ && !cut_to_.has_value()); }));
  if (fence_.has_value()) return *fence_;
  TRY(flush());
  TRY(save_checkpoint(Closing::yes));
  // The log is complete without its summaries.
  static_cast<void>(
      on_own_fiber(tasks_, "log.summarizer", [this] { return save_summaries(Closing::yes); }));
  return {};
}

// Waits for the fibers instead of cancelling them. A cancelled disk operation may still take effect
// later, when its path may belong to another file.
void PartitionLog::abandon() {
  closed_ = true;
  closing_.set();
  queue_.clear();
  tasks_.join();
  forget_from(written_end_, Errc::closed);
  tell_progress();
}

Result<> PartitionLog::configure(const LogConfig& config) {
  TRY(config.validate());
  TRY(check_open());
  if (!config.group_commit()) TRY(note_page_cache(true));

  const LogConfig before = std::exchange(config_, config);
  if (config.group_commit() && !before.group_commit()) {
    // Appends that were acknowledgeable remain acknowledgeable, and cannot be rolled back. Later
    // appends wait for their sync, so one flush is enough.
    acknowledged_end_ = written_end_;
    if (const Result<> flushed = flush(); !flushed) {
      config_ = before;
      return flushed;
    }
  }

  tail_.set_limit(static_cast<std::size_t>(config.tail_cache_bytes));
  if (must_flush()) start_flusher();
  return config.group_commit() ? note_page_cache(false) : Result<>();
}

}  // namespace faultline
