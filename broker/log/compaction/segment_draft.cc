#include "broker/log/compaction/segment_draft.h"

#include <algorithm>
#include <utility>

#include "broker/compaction/thinned_batch.h"

namespace faultline {

SegmentDraft::SegmentDraft(std::shared_ptr<Segment> segment, std::unique_ptr<File> file,
                           DiskTimeout timeout, std::size_t write_bytes)
    : segment_(std::move(segment)),
      file_(std::move(file)),
      timeout_(timeout),
      write_bytes_(write_bytes),
      unwritten_(write_bytes) {}

Result<> SegmentDraft::add(const protocol::BatchView& batch) {
  if (batch.base_offset() != (filler_ ? filler_->next_offset() : segment_->next_offset)) {
    return Error(Errc::malformed, segment_->path + ": offsets do not follow each other");
  }
  std::optional<protocol::BatchView> longer =
      filler_ ? compaction::joined(*filler_, batch) : std::nullopt;
  if (!longer) TRY(append_filler());
  if (!compaction::is_filler(batch)) return append(batch);
  filler_ = std::move(longer).value_or(batch);
  return {};
}

Result<> SegmentDraft::append_filler() {
  return filler_ ? append(*std::exchange(filler_, std::nullopt)) : Result<>();
}

// Copies the bytes, because a reference to a small batch would keep its whole read buffer in
// memory.
Result<> SegmentDraft::append(const protocol::BatchView& batch) {
  const BatchHeader header = TRY(read_batch_header(batch));
  if (header.marker && !header.marker->commit && !batch.has_delete_horizon())
    abort_markers_.push_back(header.base_offset);
  segment_->add(header);
  for (Bytes rest = batch.bytes(); !rest.empty();) {
    const std::size_t count = std::min(rest.size(), write_bytes_ - unwritten_bytes_);
    std::copy_n(rest.data(), count, unwritten_.data() + unwritten_bytes_);
    unwritten_bytes_ += count;
    rest = rest.subspan(count);
    if (unwritten_bytes_ == write_bytes_) TRY(write());
  }
  return {};
}

Result<> SegmentDraft::write() {
  // One sync of a whole segment would keep the syncs of producers waiting for seconds.
  constexpr std::uint64_t unsynced_bytes_max = 8 << 20;
  const Slice bytes =
      std::exchange(unwritten_, Buffer(write_bytes_)).freeze(std::exchange(unwritten_bytes_, 0));
  TRY(file_->write_at(file_bytes_, std::span<const Slice>(&bytes, 1), timeout_.deadline()));
  file_bytes_ += bytes.size();
  return file_bytes_ - segment_->synced_bytes < unsynced_bytes_max ? Result<>() : sync();
}

Result<> SegmentDraft::sync() {
  TRY(file_->sync(timeout_.deadline()));
  segment_->synced_bytes = file_bytes_;
  return {};
}

Result<> SegmentDraft::finish() {
  TRY(append_filler());
  if (unwritten_bytes_ != 0) TRY(write());
  return sync();
}

}  // namespace faultline
