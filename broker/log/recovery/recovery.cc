// Epochs that start past the log's end are dropped, and so is one that is said to start where a
// batch of a lower epoch lies: the log led it without a batch, and then followed another leader. A
// log that ends below the reach of its compaction was starting over when it crashed, and is
// emptied. A damaged marker between the end of producer-state and the recovery point refuses the
// log, because its transaction's outcome is unknown.
#include "broker/log/recovery/recovery.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/endian.h"
#include "broker/catalog/bugs.h"
#include "broker/log/checkpoint/unrepaired_ranges.h"
#include "broker/log/recovery/bad_batch.h"
#include "broker/log/recovery/summary_use.h"
#include "runtime/small_files.h"
#include "runtime/stray.h"

namespace faultline {

namespace {

class Recovery {
 public:
  Recovery(const LogContext& context, std::string_view directory, LogOpen mode,
           const LogConfig& config, RecoveryReport& report,
           const std::optional<DurableExtent>& known)
      : context_(context),
        directory_(directory),
        mode_(mode),
        config_(config),
        timeout_{context.clock, config.io_timeout()},
        known_(known),
        report_(report) {}

  Result<RecoveredLog> run();

 private:
  Result<> read_files();
  Result<> read_producers();
  Result<> finish_interrupted_reset();
  Result<> walk_all();
  Result<std::size_t> walk_segments();
  Result<> skip_summarized(Segment& segment, const LogFiles::SegmentFile& found,
                           std::int64_t must_end_at);
  Result<> close_walked(Segment& segment);
  Result<std::optional<BatchHeader>> next_durable(BatchWalker& walker) const;
  Result<bool> walk_segment(Segment& segment, std::uint64_t file_bytes, std::int64_t must_end_at);
  Result<> check_batch(const BatchHeader& header, std::int64_t expected) const;
  void note_producer(const BatchHeader& header);
  Result<bool> is_damage(File& file, std::uint64_t position, std::uint64_t file_bytes) const;
  Result<> check_appendable();
  Result<> note_damage();
  Result<> note_torn();
  Duration age_of(std::int64_t first_timestamp) const;
  Result<> cut(std::size_t first_removed);
  Result<> drop_all(EraseCause cause);
  Result<> make_durable();
  /// Returns whether the checkpoint claims that any record at or above the log start is durable.
  bool promises() const { return log_.checkpoint.recovery_point > log_.checkpoint.log_start; }
  /// Returns whether the log is known to have had records at or after `end_`.
  bool lacks_durable() const;
  Error corrupt(std::string detail);
  Result<bool> was_begun_by_log(const Segment& segment);
  Error incomplete(std::string detail);
  Error read_failure(const Error& error);
  Eraser eraser() const { return context_.eraser(timeout_.deadline()); }
  std::shared_ptr<Segment> make_segment(std::int64_t base_offset) const {
    const auto interval = static_cast<std::uint64_t>(config_.index_interval_bytes);
    return std::make_shared<Segment>(directory_, base_offset, interval, context_.clock.now());
  }
  std::string path_of(std::string_view name) const {
    return fmt::format("{}/{}", directory_, name);
  }

  // These members never change.
  const LogContext context_;
  const std::string directory_;
  const LogOpen mode_;
  const LogConfig config_;
  const DiskTimeout timeout_;
  const std::optional<DurableExtent> known_;
  // These members change, and exist only in memory.
  RecoveryReport& report_;
  LogFiles files_;
  RecoveredLog log_;
  bool producers_lost_ = false;  // Whether the producer file is damaged.
  /// A summary may cover batches of producers up to this offset, because the producer file does.
  std::int64_t producers_saved_to_ = 0;
  /// The producer state, rebuilt from the batches alone. It is whole if producers_saved_to_ is 0.
  ProducerStates producers_;
  // The producer state, rebuilt from the producer file and the batches after its end offset.
  ProducerStates producers_since_save_;
  std::int64_t end_ = 0;               // The end offset of the valid prefix found so far.
  std::uint64_t tail_file_bytes_ = 0;  // The size of the file that holds the last valid batch.
  std::size_t segments_written_ = 0;   // The number of scanned segments above the recovery point.
};

Error Recovery::corrupt(std::string detail) {
  report_.verdict = RecoveryReport::Verdict::corrupt;
  report_.detail = detail;
  return Error(Errc::corrupt, directory_ + ": " + std::move(detail));
}

Error Recovery::incomplete(std::string detail) {
  report_.incomplete = true;
  return corrupt(std::move(detail));
}

// An unreadable sector counts as damage. A transient read failure also counts as damage until a
// later attempt succeeds.
Error Recovery::read_failure(const Error& error) {
  if (error != Errc::io_error) return error;
  report_.unreadable = true;
  Error rejection = corrupt(to_string(error));
  rejection.injected = error.injected;
  return rejection;
}

bool Recovery::lacks_durable() const {
  std::int64_t durable_end = std::max(log_.checkpoint.recovery_point, known_ ? known_->end : 0);
  // Known bug: only the checkpoint tells what was durable, and it may be minutes old.
  if (bug(bugs::damage_taken_for_torn)) durable_end = log_.checkpoint.recovery_point;
  return std::max(end_, log_.checkpoint.log_start) < durable_end;
}

Result<> Recovery::read_files() {
  files_ = TRY(LogFiles::read(context_.disk, timeout_, directory_, known_));
  log_.checkpoint = files_.checkpoint;
  log_.has_checkpoint = files_.checkpoint_state == LogFiles::Checkpoint::read;
  log_.saved_epochs = files_.epochs.entries();
  log_.compaction = files_.compaction;
  report_.log_start = report_.damaged_segment = log_.checkpoint.log_start;
  report_.recovery_point = log_.checkpoint.recovery_point;
  report_.segments_removed = files_.segments_below_start;
  report_.damaged = files_.has(damage_file);
  report_.torn = files_.has(torn_file);
  report_.salvaged = files_.has(salvage_file);
  report_.has_unrepaired = files_.has(unrepaired_file);
  return files_.has(producer_file) ? read_producers() : Result<>();
}

// A damaged producer file is removed, because the producer state can be rebuilt from the batches.
Result<> Recovery::read_producers() {
  const std::optional<Slice> bytes =
      TRY(read_log_file(context_.disk, timeout_, path_of(producer_file)));
  Result<ProducerCheckpoint> producers = ProducerCheckpoint::decode(bytes.value_or(Slice()));
  producers_lost_ = !producers;
  if (producers) log_.saved_producers = std::move(*producers);
  producers_saved_to_ = log_.saved_producers.end_offset;
  producers_since_save_.restore(log_.saved_producers.entries, {}, log_.saved_producers.ended);
  return {};
}

/// Applies the batch to both candidate producer states. run() chooses between them once the log end
/// is known.
void Recovery::note_producer(const BatchHeader& header) {
  if (!header.has_producer()) return;
  producers_.appended(header.producer(), {});
  if (header.next_offset() > log_.saved_producers.end_offset)
    producers_since_save_.appended(header.producer(), {});
  producers_.settle(end_);
  producers_since_save_.settle(end_);
  producers_.transactions().watermark_reached(log_.checkpoint.high_watermark);
  producers_since_save_.transactions().watermark_reached(log_.checkpoint.high_watermark);
}

/// Checks that the batch starts at offset `expected`, and that its leader epoch is consistent with
/// the log. A damaged marker is accepted only if the producer file already covers it.
Result<> Recovery::check_batch(const BatchHeader& header, std::int64_t expected) const {
  if (header.base_offset != expected) {
    return Error(Errc::corrupt,
                 fmt::format("offset {} where {} was expected", header.base_offset, expected));
  }
  if (header.damaged_marker && header.next_offset() > log_.saved_producers.end_offset) {
    return Error(Errc::corrupt,
                 fmt::format("the marker at offset {} is damaged", header.base_offset));
  }

  const std::optional<std::int32_t> latest = log_.epochs.latest();
  const std::optional<std::int32_t> saved = files_.epochs.epoch_at(header.last_offset());
  const bool epoch_decreases = header.leader_epoch < latest.value_or(0);
  const bool is_ruled_out = !saved && known_ && known_->rules_out(header);
  if (epoch_decreases || is_ruled_out) {
    return Error(Errc::corrupt,
                 fmt::format("leader epoch {} at offset {}", header.leader_epoch, expected));
  }
  if (saved.has_value() && *saved != header.leader_epoch) {
    return Error(Errc::corrupt,
                 fmt::format("leader epoch {} at offset {}, where the epoch file has {}",
                             header.leader_epoch, expected, *saved));
  }
  return {};
}

// Estimates a segment's age from its first batch. Otherwise, on a broker that restarts
// occasionally, a slowly growing segment would never be old enough to be closed, and retention
// could never remove it. An age above segment.ms makes no difference.
Duration Recovery::age_of(std::int64_t first_timestamp) const {
  if (first_timestamp < 0) return {};
  const std::int64_t age_ms = to_unix_ms(context_.clock.wall_now()) - first_timestamp;
  return std::chrono::milliseconds(std::clamp(age_ms, std::int64_t{0}, config_.segment_ms));
}

// Reads only the header, unless the batch would update the producer state. Such a batch is
// verified, because a damaged header must not change that state.
Result<std::optional<BatchHeader>> Recovery::next_durable(BatchWalker& walker) const {
  const std::uint64_t position = walker.position();
  const std::optional<BatchHeader> header = TRY(walker.next(BatchWalker::Depth::headers));
  if (!header || !header->has_producer() ||
      header->next_offset() <= log_.saved_producers.end_offset)
    return header;
  walker.seek(position);
  return walker.next(BatchWalker::Depth::checksums);
}

// Continues after the batches that the segment's summary covers, if it has a valid one.
Result<> Recovery::skip_summarized(Segment& segment, const LogFiles::SegmentFile& found,
                                   std::int64_t must_end_at) {
  const SummarySetting setting{.file = found,
                               .epochs = files_.epochs,
                               .log_start = log_.checkpoint.log_start,
                               .durable_end = must_end_at,
                               .producers_end = producers_saved_to_,
                               .epoch_before = log_.epochs.latest().value_or(0)};
  const std::optional<SegmentSummary> summary =
      TRY(restore_from_summary(context_, timeout_, files_, setting, segment, log_.epochs));
  if (!summary) return {};
  segment.first_append = context_.clock.now() - age_of(summary->first_timestamp);
  end_ = summary->next_offset;
  return {};
}

// Scans one segment, and returns whether the log continues after it. `must_end_at` is the recovery
// point, limited to this segment.
Result<bool> Recovery::walk_segment(Segment& segment, std::uint64_t file_bytes,
                                    std::int64_t must_end_at) {
  const std::shared_ptr<File> file = TRY(segment.writable_file(context_.disk, timeout_));
  BatchWalker walker(*file, timeout_, segment.written_bytes, file_bytes);
  tail_file_bytes_ = file_bytes;

  for (;;) {
    const bool durable = end_ < must_end_at;
    const std::uint64_t position = walker.position();
    const Result<std::optional<BatchHeader>> next =
        durable ? next_durable(walker) : walker.next(BatchWalker::Depth::checksums);
    if (!next && !(next.error() == Errc::corrupt)) return read_failure(next.error());

    Result<> sound = next.has_value() ? Result<>() : Result<>(next.error());
    if (next.has_value() && next->has_value()) sound = check_batch(**next, end_);
    const bool crosses =
        next.has_value() && next->has_value() && durable && (*next)->next_offset() > must_end_at;
    // The log starts inside this batch, and the checkpoint never claimed that the batch is durable.
    if (crosses && !promises()) {
      must_end_at = end_;
      walker.seek(position);
      continue;
    }
    if (crosses) {
      sound = Error(Errc::corrupt, "a batch lies across the recovery point");
    }

    const bool at_end = next.has_value() && !next->has_value();
    if (at_end && !durable) return true;
    if (at_end) sound = Error(Errc::corrupt, "the file ends before the recovery point");
    if (!sound) {
      report_.detail = fmt::format("{} at {}: {}", segment.path, position, sound.error().detail);
      const Result<bool> damaged = is_damage(*file, position, file_bytes);
      if (!damaged) return read_failure(damaged.error());
      if (*damaged) return at_end ? incomplete(report_.detail) : corrupt(report_.detail);
      return false;
    }

    if (!durable) {
      report_.checked_bytes += (*next)->bytes;
      const Slice batch = walker.batch();
      // Write the batch again, because bytes in the page cache may be missing on the disk (see
      // recovery.h).
      TRY(file->write_at(position, std::span<const Slice>(&batch, 1), timeout_.deadline()));
    }

    log_.epochs.assign((*next)->leader_epoch, end_);
    if (segment.written_bytes == 0)
      segment.first_append = context_.clock.now() - age_of((*next)->max_timestamp);
    segment.add(**next);
    end_ = (*next)->next_offset();
    note_producer(**next);
  }
}

/// Returns true if the invalid batch at `position` is damaged, and false if it may be a torn write.
Result<bool> Recovery::is_damage(File& file, std::uint64_t position,
                                 std::uint64_t file_bytes) const {
  if (lacks_durable()) return true;
  if (bug(bugs::damage_taken_for_torn)) return false;
  return was_written_whole(file, timeout_, position, file_bytes);
}

// Checks that the log's last sector is readable, because a disk cannot append to an unreadable
// sector. A scan of the headers may have skipped this sector.
Result<> Recovery::check_appendable() {
  if (log_.segments.empty() || log_.segments.back()->written_bytes == 0) return {};
  Segment& last = *log_.segments.back();
  const std::shared_ptr<File> file = TRY(last.file(context_.disk, timeout_));
  const Result<Slice> last_byte = file->read_at(last.written_bytes - 1, 1, timeout_.deadline());
  return last_byte ? Result<>() : read_failure(last_byte.error());
}

// The damage marker must be durable before the repair. The broker may crash again before the
// cluster learns of the damage, and the repaired log would then look intact.
Result<> Recovery::note_damage() {
  if (!report_.damaged)
    TRY(leave_note(context_.disk, directory_, damage_file, timeout_.deadline()));
  report_.damaged = true;
  return {};
}

// A full disk is a common cause of a torn tail, and must not prevent the log from opening.
Result<> Recovery::note_torn() {
  if (report_.torn) return {};
  if (bug(bugs::damage_taken_for_torn)) return {};
  const Result<bool> noted = leave_note(context_.disk, directory_, torn_file, timeout_.deadline());
  if (!noted && noted.error() != Errc::no_space) return noted.error();
  report_.torn = true;
  return {};
}

// A log may have more segments than the process has file descriptors, so only a few rewritten
// segments stay open until make_durable(). The others are synced before they are closed, because
// closing a file may discard a write error.
Result<> Recovery::close_walked(Segment& segment) {
  constexpr std::size_t kept_open_max = 8;
  if (segment.next_offset > log_.checkpoint.recovery_point) {
    if (++segments_written_ <= kept_open_max) return {};
    const std::shared_ptr<File> file = TRY(segment.writable_file(context_.disk, timeout_));
    TRY(file->sync(timeout_.deadline()));
  }
  segment.seal();
  return {};
}

/// Scans the segments in order to find the valid prefix of the log. Returns the number of its
/// files.
Result<std::size_t> Recovery::walk_segments() {
  const LogCheckpoint& checkpoint = log_.checkpoint;
  log_.segments.clear();
  log_.epochs = {};
  producers_ = {};
  report_.checked_bytes = segments_written_ = 0;
  end_ = files_.segments.empty() ? checkpoint.log_start : files_.segments.front().base_offset;
  if (!files_.segments.empty() && files_.segments.front().base_offset > checkpoint.log_start) {
    // Below the recovery point nothing may be missing. Above it, the first file can be a leftover
    // of an undone truncation.
    end_ = checkpoint.log_start;
    if (lacks_durable()) return incomplete("the first segment is missing");
  }

  std::size_t index = 0;
  for (bool goes_on = true; goes_on && index < files_.segments.size(); ++index) {
    const LogFiles::SegmentFile& found = files_.segments[index];
    if (found.base_offset != end_) {
      if (lacks_durable()) return incomplete(fmt::format("no segment starts at {}", end_));
      break;
    }

    if (!log_.segments.empty()) TRY(close_walked(*log_.segments.back()));
    report_.damaged_segment = found.base_offset;
    auto segment = make_segment(found.base_offset);
    segment->path = path_of(found.text());
    segment->generation = found.generation;
    const bool last = index + 1 == files_.segments.size();
    const std::int64_t limit = last ? INT64_MAX : files_.segments[index + 1].base_offset;
    const std::int64_t must_end_at = std::min(checkpoint.recovery_point, limit);
    TRY(skip_summarized(*segment, found, must_end_at));
    goes_on = TRY(walk_segment(*segment, found.bytes, must_end_at));
    log_.segments.push_back(std::move(segment));
  }

  if (lacks_durable())
    return incomplete(fmt::format("the log ends at {}, and has had more on its disk", end_));
  return index;
}

/// Finds the valid prefix of the log, and removes everything after that prefix.
Result<> Recovery::walk_all() {
  std::size_t valid_files = TRY(walk_segments());
  // A producer file that ends after the log is useless, so the skipped batches are needed after
  // all.
  if (producers_saved_to_ > end_) {
    producers_saved_to_ = 0;
    valid_files = TRY(walk_segments());
  }
  TRY(check_appendable());
  TRY(cut(valid_files));
  if (end_ < log_.compaction.reach) TRY(finish_interrupted_reset());
  return end_ < log_.checkpoint.log_start ? drop_all(EraseCause::log_start) : Result<>();
}

// Completes a log reset that a crash interrupted. The remaining segments cannot be kept: compaction
// may have removed their records in favour of newer records, which the reset then deleted.
Result<> Recovery::finish_interrupted_reset() {
  // A reset begins by withdrawing the log's extent.
  if (promises() || (known_ && known_->end > log_.checkpoint.log_start))
    return incomplete(
        fmt::format("the log ends at {}, and was compacted up to {}", end_, log_.compaction.reach));
  if (end_ > log_.checkpoint.log_start) TRY(note_damage());
  files_.leftovers.push_back({std::string(compaction_file)});
  files_.leftovers.push_back({std::string(producer_file)});
  log_.compaction = {};
  log_.saved_producers = {};
  producers_ = producers_since_save_ = ProducerStates();
  return drop_all(EraseCause::leader);
}

// Leaves an empty log at the log start.
Result<> Recovery::drop_all(EraseCause cause) {
  for (const auto& segment : log_.segments) {
    report_.cut_bytes += segment->written_bytes;
    ++report_.segments_removed;
    TRY(eraser().remove(segment->path, cause));
  }
  log_.segments.clear();
  log_.epochs = {};
  end_ = log_.checkpoint.log_start;
  return {};
}

// Removes the segment files from index `first_removed` on, and truncates the last valid segment
// after its last valid batch.
Result<> Recovery::cut(std::size_t first_removed) {
  const bool has_rest =
      !log_.segments.empty() && log_.segments.back()->written_bytes != tail_file_bytes_;
  const bool is_torn = has_rest && TRY(was_begun_by_log(*log_.segments.back()));
  for (std::size_t i = files_.segments.size(); i > first_removed; --i) {
    const LogFiles::SegmentFile& later = files_.segments[i - 1];
    const std::string path = path_of(later.text());
    report_.cut_bytes += later.bytes;
    if (later.bytes != 0) TRY(note_torn());
    ++report_.segments_removed;
    if (is_torn || later.bytes == 0) {
      TRY(eraser().remove(path, later.bytes == 0 ? EraseCause::own_file : EraseCause::torn_write));
    } else {
      report_.strays.push_back(TRY(rename_to_stray(context_.disk, path, timeout_.deadline())));
    }
  }

  if (!has_rest) return {};
  Segment& last = *log_.segments.back();
  report_.cut_bytes += tail_file_bytes_ - last.written_bytes;
  TRY(note_torn());
  if (!is_torn) {
    report_.strays.push_back(TRY(rename_to_stray(context_.disk, last.path, timeout_.deadline())));
    return last.create(context_.disk, context_.trace, timeout_);
  }
  const std::shared_ptr<File> file = TRY(last.writable_file(context_.disk, timeout_));
  return eraser().truncate(*file, last.path, last.written_bytes, EraseCause::torn_write);
}

// A segment's first write begins with its base offset, and a sector that was not written has zeros.
// A file that begins otherwise has only a segment's name.
Result<bool> Recovery::was_begun_by_log(const Segment& segment) {
  if (segment.written_bytes > 0) return true;
  constexpr std::size_t offset_and_length_bytes = 12;
  const std::unique_ptr<File> file =
      TRY(context_.disk.open(segment.path, OpenMode::read, timeout_.deadline()));
  const Result<Slice> head = file->read_at(0, offset_and_length_bytes, timeout_.deadline());
  if (!head) return head.error() == Errc::cancelled ? Result<bool>(head.error()) : false;

  std::array<std::uint8_t, sizeof(std::int64_t)> offset{};
  store_be(offset.data(), segment.base_offset);
  const Bytes bytes = head->bytes();
  const std::size_t shared = std::min(bytes.size(), offset.size());
  return std::ranges::equal(bytes.first(shared), Bytes(offset).first(shared)) ||
         std::ranges::count(bytes, 0) == std::ssize(bytes);
}

/// Removes leftover files, and syncs the segments that may not be durable yet.
Result<> Recovery::make_durable() {
  // A process may have been killed between the rename of a rewritten segment and the sync of its
  // name.
  if (log_.compaction.reach != 0 && !files_.leftovers.empty())
    TRY(context_.disk.sync_dir(directory_, timeout_.deadline()));
  for (const auto& [name, cause] : files_.leftovers) {
    // Ignore not_found, because a pending operation of a killed process may have removed the file
    // in the meantime.
    const Result<> removed = eraser().remove(path_of(name), cause);
    if (!removed && !(removed.error() == Errc::not_found)) return removed.error();
  }

  // An empty last segment may have been created after the close, by a process that was killed
  // before it wrote anything.
  const bool may_be_new = !log_.segments.empty() && log_.segments.back()->written_bytes == 0;
  const bool untouched =
      report_.verdict == RecoveryReport::Verdict::clean && files_.leftovers.empty() && !may_be_new;
  for (const auto& segment : log_.segments) {
    // The last segment only looks untouched if a process has appended to it, cut that off again,
    // and died before the cut was synced.
    bool needs_sync = segment == log_.segments.back() ||
                      (!untouched && segment->next_offset > log_.checkpoint.recovery_point);
    // Known bug: batches that could be read count as synced.
    if (bug(bugs::kafka_10101)) needs_sync = false;
    if (needs_sync) {
      const std::shared_ptr<File> file = TRY(segment->writable_file(context_.disk, timeout_));
      TRY(file->sync(timeout_.deadline()));
    }
    segment->synced_bytes = segment->assigned_bytes = segment->written_bytes;
    segment->name_durable = true;
    if (segment != log_.segments.back()) {
      segment->seal();
    }
  }

  if (!untouched) TRY(context_.disk.sync_dir(directory_, timeout_.deadline()));
  return {};
}

Result<RecoveredLog> Recovery::run() {
  TRY(read_files());
  // The checkpoint is written before the first segment. So a directory without a checkpoint either
  // holds no log or has lost files.
  const bool is_new = files_.checkpoint_state == LogFiles::Checkpoint::missing;
  if (files_.checkpoint_state == LogFiles::Checkpoint::damaged)
    return corrupt("the checkpoint is damaged");
  if (is_new && !files_.segments.empty()) return incomplete("segments without a checkpoint");
  if (is_new && mode_ == LogOpen::existing) return incomplete("no checkpoint");
  TRY(walk_all());

  log_.log_end = end_;
  report_.log_end = end_;
  if (end_ < log_.checkpoint.high_watermark || log_.checkpoint.page_cache) TRY(note_damage());
  const bool closed_cleanly = log_.checkpoint.clean && end_ == log_.checkpoint.recovery_point;
  using Verdict = RecoveryReport::Verdict;
  if (is_new) {
    report_.verdict = Verdict::created;
  } else if (report_.cut_bytes != 0) {
    report_.verdict = Verdict::torn_tail;
  } else {
    report_.verdict = closed_cleanly ? Verdict::clean : Verdict::recovered;
  }

  // If the producer file extends past the log end, the log has lost batches since the file was
  // written. Remove the file. Otherwise a later recovery would trust it once the log has grown to
  // that offset again.
  const bool producer_file_usable = !producers_lost_ && log_.saved_producers.end_offset <= end_;
  if (!producer_file_usable) {
    files_.leftovers.push_back({std::string(producer_file)});
    log_.saved_producers = {};
  }
  keep_used_summaries(directory_, log_.segments, files_);
  TRY(make_durable());

  // Epochs without batches are only in the epoch file.
  EpochCache epochs;
  for (const EpochStart& entry : log_.saved_epochs) {
    if (entry.start_offset <= end_) epochs.assign(entry.epoch, entry.start_offset);
  }
  log_.epochs.merge_noted(epochs, end_);
  log_.epochs.drop_before(log_.checkpoint.log_start);

  const ProducerStates& producers = producer_file_usable ? producers_since_save_ : producers_;
  log_.producers = producers.entries();
  log_.ended_transactions = producers.transactions().ended_below(end_);
  // Known bug: the records of aborted transactions are treated as committed.
  if (bug(bugs::aborts_forgotten)) log_.ended_transactions.clear();

  // A segment that compaction has reached does not grow again. The next segment has no file until
  // its first write.
  const bool all_closed = !log_.segments.empty() &&
                          log_.segments.back()->base_offset < log_.compaction.reach &&
                          end_ == log_.compaction.reach;
  if (all_closed) log_.segments.back()->seal();
  if (all_closed || log_.segments.empty()) log_.segments.push_back(make_segment(end_));
  return std::move(log_);
}

}  // namespace

std::string_view to_string(RecoveryReport::Verdict verdict) {
  switch (verdict) {
    case RecoveryReport::Verdict::created: return "created";
    case RecoveryReport::Verdict::clean: return "clean";
    case RecoveryReport::Verdict::recovered: return "recovered";
    case RecoveryReport::Verdict::torn_tail: return "torn_tail";
    case RecoveryReport::Verdict::corrupt: return "corrupt";
    case RecoveryReport::Verdict::not_opened: return "not_opened";
  }
  return "?";
}

std::string_view verdict_text(const RecoveryReport& report) {
  if (report.unreadable) return "unreadable";
  return report.incomplete ? "incomplete" : to_string(report.verdict);
}

Result<RecoveredLog> recover_log(const LogContext& context, std::string_view directory,
                                 LogOpen mode, const LogConfig& config, RecoveryReport& report,
                                 const std::optional<DurableExtent>& known) {
  report = RecoveryReport();
  Result<RecoveredLog> log = Recovery(context, directory, mode, config, report, known).run();
  if (!log && log.error() != Errc::corrupt) {
    report.verdict = RecoveryReport::Verdict::not_opened;
    report.detail = to_string(log.error());
  }
  return log;
}

}  // namespace faultline
