#include "broker/replica/repair/salvage.h"

#include <algorithm>
#include <set>

#include "base/sort.h"

namespace faultline {
namespace {

/// Returns the segments that must be rewritten. A torn tail is left to recovery.
Result<std::vector<SegmentInspection>> damaged_segments(const DamagedLog& log) {
  // The first segment may be missing.
  std::vector<std::int64_t> offsets{log.files().checkpoint.log_start};
  for (const SegmentName& segment : log.files().segments) {
    if (segment.base_offset > offsets.front()) offsets.push_back(segment.base_offset);
  }

  std::vector<SegmentInspection> damaged;
  for (const std::int64_t offset : offsets) {
    SegmentInspection inspection = TRY(log.inspect(offset));
    const bool is_last = offset == offsets.back();
    const bool ends_early = !inspection.is_whole() && !is_last;
    if (!inspection.gaps.empty() || inspection.unreadable || ends_early)
      damaged.push_back(std::move(inspection));
  }
  return damaged;
}

bool lacks_checkpoint(const DamagedLog& log) {
  const LogFiles::Checkpoint state = log.files().checkpoint_state;
  return state == LogFiles::Checkpoint::missing || state == LogFiles::Checkpoint::damaged;
}

}  // namespace

Result<std::vector<LogDamageReport>> find_damaged_logs(PartitionDirectories& directories) {
  std::vector<LogDamageReport> reports;
  std::set<TopicIdPartition> present;
  for (const PartitionDirectories::FoundDirectory& found : TRY(directories.find_logs())) {
    const DamagedLog log = TRY(directories.open_damaged(found));
    LogDamageReport report{
        {found.topic_id, found.name.partition}, to_string(found.name), {}, lacks_checkpoint(log)};
    present.insert(report.id);

    const std::vector<SegmentInspection> segments = TRY(damaged_segments(log));
    const std::int64_t start = log.files().checkpoint.log_start;
    for (const SegmentInspection& segment : segments) {
      for (const LogGap& gap : segment.gaps) {
        if (gap.end > std::max(gap.begin, start))
          report.lost.push_back(
              {std::max(gap.begin, start), gap.end, segment.file.text(), gap.ends_log});
      }
    }
    if (!segments.empty() || report.lost_checkpoint) reports.push_back(std::move(report));
  }

  sort_range(reports, {}, &LogDamageReport::name);

  // Report non-empty logs whose directories have disappeared.
  for (const TopicIdPartition& id : directories.extents().logs()) {
    const DurableExtent extent = *directories.extents().of(id);
    if (!present.contains(id) && extent.end > 0 && !directories.directories().is_offline(id))
      reports.push_back({id, {}, {{extent.log_start, extent.end, {}, true}}, false});
  }
  return reports;
}

Result<> salvage_log(PartitionDirectories& directories, const LogDamageReport& report) {
  if (report.name.empty()) return directories.extents().give_up(report.id);
  const DamagedLog log =
      TRY(directories.open_damaged({*parse_partition_directory(report.name), report.id.topic_id}));
  TRY(log.note_salvage());
  const DamagedLog::Source fillers = [&](const LogGap& gap, std::int64_t offset) -> Result<Slice> {
    return log.fillers(gap, offset);
  };
  for (const SegmentInspection& segment : TRY(damaged_segments(log)))
    TRY(log.rewrite(segment, fillers, false));
  return lacks_checkpoint(log) ? log.replace_checkpoint() : Result<>();
}

}  // namespace faultline
