// Decides whether recovery may believe a segment's summary, and so skip the batches that it covers.
//
// Whatever changes those batches removes the summary first. These checks do not rely on that,
// because an operator may have replaced a file, and a crash may have interrupted the change.
#pragma once

#include <cstdint>

#include "broker/log/recovery/log_files.h"
#include "broker/log/summary/segment_summary.h"

namespace faultline {

/// What recovery knows about a segment before it reads the segment's summary.
struct SummarySetting {
  const LogFiles::SegmentFile& file;
  const EpochCache& epochs;  // The content of the epoch file.
  std::int64_t log_start = 0;
  std::int64_t durable_end = 0;    // The recovery point, or the next segment's base if it is lower.
  std::int64_t producers_end = 0;  // The end of the saved producer state, or 0.
  std::int32_t epoch_before = 0;   // The leader epoch with which the previous segment ends.
};

/// Checks everything but the last batch. Errors: corrupt, with the reason.
Result<> check_summary(const SegmentSummary& summary, const SummarySetting& setting);

/// Reads the summary of the segment at `path`, which is open as `segment`, and checks it. Reads the
/// header of its last batch, and nothing else of the segment. Suspends.
/// Errors: corrupt (the summary must not be used); else as the disk.
Result<SegmentSummary> read_summary(Disk& disk, DiskTimeout timeout, const std::string& path,
                                    File& segment, const SummarySetting& setting);

}  // namespace faultline
