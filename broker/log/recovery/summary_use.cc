#include "broker/log/recovery/summary_use.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>
#include <string>

#include "broker/catalog/probes.h"
#include "broker/log/trace_points.h"
#include "runtime/small_files.h"

namespace faultline {

Result<std::optional<SegmentSummary>> restore_from_summary(const LogContext& context,
                                                           DiskTimeout timeout,
                                                           const LogFiles& files,
                                                           const SummarySetting& setting,
                                                           Segment& segment, EpochCache& epochs) {
  if (files.checkpoint_state != LogFiles::Checkpoint::read ||
      !files.has(summary_path_of(setting.file.text())))
    return std::optional<SegmentSummary>();
  const std::shared_ptr<File> file = TRY(segment.writable_file(context.disk, timeout));
  const Result<SegmentSummary> summary =
      read_summary(context.disk, timeout, segment.path, *file, setting);
  if (!summary) {
    if (!content_is_lost(summary.error())) return summary.error();
    reachable(probes::summary_ignored);
    context.trace.emit(trace_log_summary_ignored,
                       {{"segment", segment.path}, {"why", to_string(summary.error())}});
    return std::optional<SegmentSummary>();
  }

  reachable(probes::summary_used);
  const std::int64_t base = segment.base_offset;
  const std::vector<EpochStart>& saved = files.epochs.entries();
  const auto from = [&](std::int64_t offset) {
    return std::ranges::lower_bound(saved, offset, {}, &EpochStart::start_offset);
  };
  // The first segment may begin with an epoch that the file still has from an earlier segment.
  if (const std::optional<std::int32_t> first = files.epochs.epoch_at(base))
    epochs.assign(*first, base);
  for (const EpochStart& entry : std::span(from(base), from(summary->next_offset)))
    epochs.assign(entry.epoch, entry.start_offset);
  // The file lacks the epochs below the log start.
  epochs.assign(summary->last.leader_epoch, summary->next_offset - 1);

  segment.restore(*summary);
  return std::optional(*summary);
}

void keep_used_summaries(std::string_view directory,
                         const std::vector<std::shared_ptr<Segment>>& segments, LogFiles& files) {
  std::set<std::string> used;
  for (const auto& segment : segments) {
    if (segment->has_summary()) used.insert(summary_path_of(segment->path));
  }
  std::erase_if(files.leftovers, [&](const LogFiles::Leftover& file) {
    return used.contains(fmt::format("{}/{}", directory, file.name));
  });
}

}  // namespace faultline
