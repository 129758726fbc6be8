// Appends batches without waiting. A batch gets its offsets and goes into the tail cache and the
// writer's queue.
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/compaction/thinned_batch.h"
#include "broker/log/partition_log.h"

namespace faultline {
namespace {

// Clips a leading filler (an empty batch left by compaction) so that it starts at `offset`. The
// leader may have replaced several batches with one filler, while this log already has the first
// few of them.
Slice from_offset_on(const Slice& batches, std::int64_t offset) {
  const Result<protocol::BatchView> first = protocol::BatchView::parse(batches);
  if (!first || first->base_offset() >= offset || !compaction::is_filler(*first) ||
      !first->crc_matches())
    return batches;
  return concatenate(std::vector{compaction::clipped(*first, offset, INT64_MAX).bytes(),
                                 batches.from(first->size())});
}

}  // namespace

Result<AppendInfo> PartitionLog::append(const protocol::BatchView& batch,
                                        std::int32_t leader_epoch) {
  if (bug(bugs::kafka_6683)) note_producer_early(batch);
  if (batch.size() > static_cast<std::size_t>(config_.max_message_bytes)) {
    return Error(Errc::too_large, "batch of " + std::to_string(batch.size()) + " bytes");
  }
  // If a client does not wait for responses, its batches stay queued here after its requests have
  // released their memory.
  if (context_.commons != nullptr && context_.commons->unwritten_bytes.full())
    return Error(Errc::resource_exhausted, "the disk is too far behind");
  return append_own(batch, leader_epoch);
}

Result<AppendInfo> PartitionLog::append_own(const protocol::BatchView& batch,
                                            std::int32_t leader_epoch) {
  TRY(check_open());
  if (cut_to_.has_value()) return *no_space_;
  ENSURE(leader_epoch >= epochs_.latest().value_or(0));
  batch.stamp(log_end_, leader_epoch);
  const Result<BatchHeader> header = read_batch_header(batch);
  if (!header) return Error(Errc::malformed, header.error().detail);
  enqueue(*header, batch.bytes());
  start_writer();
  return AppendInfo{
      header->base_offset, header->last_offset(), {log_end_, taken_back_.generation()}};
}

// Known bug: the log records a batch as appended before append() refuses it, so the retry is
// treated as a duplicate.
void PartitionLog::note_producer_early(const protocol::BatchView& batch) {
  batch.stamp(log_end_, batch.partition_leader_epoch());
  const Result<BatchHeader> header = read_batch_header(batch);
  if (header.has_value() && header->has_producer())
    producers_.appended(header->producer(), context_.clock.now());
}

Result<AppendInfo> PartitionLog::append_as_follower(const Slice& fetched) {
  TRY(check_open());
  if (cut_to_.has_value()) return *no_space_;

  const Slice batches = from_offset_on(fetched, log_end_);
  std::vector<std::pair<BatchHeader, Slice>> parts;
  std::int64_t expected = first_offset_of(batches);

  // This replica may have begun an epoch as the leader and written nothing in that epoch. The
  // current leader's log does not have that epoch.
  epochs_.truncate_from(log_end_);
  std::int32_t epoch = epochs_.latest().value_or(0);
  for (std::size_t at = 0; at < batches.size();) {
    const Result<BatchHeader> header = read_batch_header(batches.bytes().subspan(at));
    if (!header) return Error(Errc::malformed, header.error().detail);
    if (header->bytes > batches.size() - at) return Error(Errc::malformed, "a batch is cut off");
    if (header->base_offset != expected)
      return Error(Errc::malformed, "offsets do not go on at the log's end");
    if (header->leader_epoch < epoch) return Error(Errc::malformed, "leader epochs fall");
    parts.emplace_back(*header, batches.part(at, header->bytes));
    if (!batch_checksum_matches(parts.back().second)) return Error(Errc::corrupt, "wrong checksum");
    expected = header->next_offset();
    epoch = header->leader_epoch;
    at += header->bytes;
  }
  if (parts.empty()) return Error(Errc::malformed, "no batch");

  const std::int64_t base_offset = parts.front().first.base_offset;
  for (auto& [header, batch] : parts) enqueue(header, std::move(batch));
  start_writer();
  return AppendInfo{base_offset, log_end_ - 1, {log_end_, taken_back_.generation()}};
}

// Returns the offset at which the fetched `batches` must begin, normally the log end. But the
// leader may have deleted records up to the middle of a batch. An empty log that starts there
// accepts that whole batch.
std::int64_t PartitionLog::first_offset_of(const Slice& batches) const {
  const Result<BatchHeader> first = read_batch_header(batches.bytes());
  const Segment& segment = *segments_.first();
  const bool empty = log_end_ == log_start_ && segments_.empty();
  if (!first || !empty || first->base_offset >= log_start_ || first->next_offset() <= log_start_)
    return log_end_;
  // The empty segment may have a file. That file must not have a higher base offset than the new
  // segment, or recovery would treat the new segment as deleted.
  const bool may_be_left = !segment.is_open() && !segment.name_durable;
  return may_be_left || segment.base_offset <= first->base_offset ? first->base_offset : log_end_;
}

// The log must be empty. Any batches in the tail cache have already been deleted from the log.
void PartitionLog::begin_segment(std::int64_t base_offset) {
  tail_.clear();
  segments_.begin_at(base_offset);
}

void PartitionLog::close_active_segment() {
  if (check_open() && !cut_to_.has_value() && segments_.active()->written_bytes != 0)
    segments_.roll(log_end_);
}

void PartitionLog::enqueue(const BatchHeader& header, Slice batch) {
  // The start offset of an empty log may lie inside its former first batch, or inside the new
  // batch.
  if (segments_.empty() && segments_.active()->base_offset != header.base_offset)
    begin_segment(header.base_offset);
  if (segments_.must_roll(header)) segments_.roll(header.base_offset);

  const SegmentPtr& segment = segments_.active();
  segment->last_append = context_.clock.now();
  if (segment->assigned_bytes == 0) segment->first_append = segment->last_append;
  if (segment->assigned_bytes == 0) reachable(probes::segment_begins);
  segment->assigned_bytes += header.bytes;

  epochs_.assign(header.leader_epoch, header.base_offset);
  batch = tail_.add(header.base_offset, header.next_offset(), std::move(batch));
  log_end_ = header.next_offset();
  if (header.has_producer()) producers_.appended(header.producer(), segment->last_append);
  count_producers();
  queue_.push_back(
      {segment, header, std::move(batch),
       Counted(context_.commons, &LogCommons::unwritten_bytes, header.bytes + sizeof(Queued))});
}

}  // namespace faultline
