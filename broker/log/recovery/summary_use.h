// How recovery uses the summaries of segments: it continues after the batches that a valid summary
// covers, and removes all other summaries. summary/summary_check.h decides which are valid.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "broker/log/context.h"
#include "broker/log/recovery/log_files.h"
#include "broker/log/segment/segment.h"
#include "broker/log/summary/summary_check.h"

namespace faultline {

/// If the empty `segment` has a valid summary, restores it from that, adds the leader epochs of the
/// covered batches to `epochs`, and returns the summary. Suspends. Errors: as the disk.
Result<std::optional<SegmentSummary>> restore_from_summary(const LogContext& context,
                                                           DiskTimeout timeout,
                                                           const LogFiles& files,
                                                           const SummarySetting& setting,
                                                           Segment& segment, EpochCache& epochs);

/// Takes the summaries that `segments` use out of the leftovers. Any other summary is removed,
/// because it could fit again when the log has changed.
void keep_used_summaries(std::string_view directory,
                         const std::vector<std::shared_ptr<Segment>>& segments, LogFiles& files);

}  // namespace faultline
