#include "broker/log/summary/summary_check.h"

#include <algorithm>

#include "broker/catalog/bugs.h"

namespace faultline {

Result<> check_summary(const SegmentSummary& summary, const SummarySetting& setting) {
  const LogFiles::SegmentFile& file = setting.file;
  if (summary.base_offset != file.base_offset || summary.generation != file.generation)
    return Error(Errc::corrupt, "it belongs to another segment");
  if (summary.bytes > file.bytes) return Error(Errc::corrupt, "the segment is shorter");
  if (summary.next_offset > setting.durable_end)
    return Error(Errc::corrupt, "it ends after the recovery point, or in the next segment");
  if (summary.producers_end > setting.producers_end)
    return Error(Errc::corrupt, "the producer state has to be read from the batches");

  // The epochs of the skipped batches come from the epoch file, which begins at the log start.
  const std::int64_t first = std::max(summary.base_offset, setting.log_start);
  const bool knows_epochs =
      first >= summary.next_offset ||
      (setting.epochs.epoch_at(first) >= setting.epoch_before &&
       setting.epochs.epoch_at(summary.next_offset - 1) == summary.last.leader_epoch);
  if (!knows_epochs || summary.last.leader_epoch < setting.epoch_before)
    return Error(Errc::corrupt, "the epoch file does not confirm it");
  return {};
}

Result<SegmentSummary> read_summary(Disk& disk, DiskTimeout timeout, const std::string& path,
                                    File& segment, const SummarySetting& setting) {
  const std::unique_ptr<File> file =
      TRY(disk.open(summary_path_of(path), OpenMode::read, timeout.deadline()));
  const Slice content = TRY(file->read_at(0, summary_bytes, timeout.deadline()));
  const SegmentSummary summary = TRY(decode_summary(content));
  // Known bug, second part: a summary with a right checksum is believed.
  if (bug(bugs::stale_summary_trusted)) return summary;
  TRY(check_summary(summary, setting));

  const Slice last =
      TRY(segment.read_at(summary.last.position, batch_header_bytes, timeout.deadline()));
  const Result<BatchHeader> header = read_batch_header(last);
  if (!header || !summary.ends_with(*header))
    return Error(Errc::corrupt, "the segment has another batch at its end");
  return summary;
}

}  // namespace faultline
