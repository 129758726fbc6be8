#include "broker/log/recovery/repair_location.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <tuple>

namespace faultline {

Result<RepairLocation> repair_location(const Slice& batches, const LogSegments& segments,
                                       const EpochCache& epochs, std::int64_t written_end,
                                       const std::string& directory) {
  const auto refused = [&](std::string_view why) {
    return Error(Errc::invalid_argument, fmt::format("{} is not repaired: {}", directory, why));
  };

  const Result<BatchHeader> first = read_batch_header(batches);
  if (!first) return refused("no batch");
  const std::int64_t begin = first->base_offset;
  if (begin < segments.first()->base_offset || begin >= written_end)
    return refused("the log does not hold these offsets");
  const SegmentPtr segment = segments.holding(begin);
  if (begin >= segment->next_offset) return refused("the log does not hold these offsets");

  // A segment that was never rewritten can still have compacted batches that it copied from the
  // leader. A damaged record count also makes a batch look compacted.
  const bool same_length =
      segment->run_of(begin).base_offset == begin && segment->run_of(begin).bytes == batches.size();
  if (segment->generation != 0 || (segment->thinned && !same_length))
    return refused("the segment is compacted");
  const Segment::Run run = segment->run_of(begin);

  std::int64_t end = begin;
  for (std::size_t at = 0; at < batches.size();) {
    const Result<BatchHeader> header = read_batch_header(batches.from(at));
    if (!header || header->bytes > batches.size() - at) return refused("a batch is cut off");
    if (header->thinned) return refused("the other replica has compacted these batches");
    if (header->base_offset != end) return refused("offsets do not follow each other");
    if (epochs.epoch_at(header->last_offset()) != header->leader_epoch)
      return refused("a batch of another leader epoch");
    if (!batch_checksum_matches(batches.part(at, header->bytes))) return refused("wrong checksum");
    end = header->next_offset();
    at += header->bytes;
  }

  // The index gives only the boundaries of the run, so the copies must start or end at one of these
  // boundaries.
  const bool from_begin = begin == run.base_offset;
  const bool to_end = end == run.next_offset;
  const bool fits = from_begin && to_end ? batches.size() == run.bytes : batches.size() < run.bytes;
  if (end > run.next_offset || !fits) return refused("the batches here have another length");
  if (!from_begin && !to_end) return refused("it is not known where these batches begin");
  return RepairLocation{segment, begin, end,
                        from_begin ? run.position : run.position + run.bytes - batches.size()};
}

bool misleads_index(const Slice& old, const Slice& batches) {
  const auto summarized = [](const BatchHeader& header) {
    return std::tuple(header.max_timestamp, header.empty, header.thinned, header.purged,
                      header.has_producer(), header.checksum, header.leader_epoch);
  };
  for (std::size_t at = 0; at < batches.size();) {
    const BatchHeader header = *read_batch_header(batches.from(at));
    const Result<BatchHeader> was = read_batch_header(old.from(std::min(at, old.size())));
    if (!was || summarized(*was) != summarized(header)) return true;
    at += header.bytes;
  }
  return false;
}

}  // namespace faultline
