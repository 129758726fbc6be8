// The part of LogSegments that replaces segments with rewritten segments (log_rewrite.h).
#include <algorithm>
#include <set>

#include "broker/log/segment/log_segments.h"

namespace faultline {

SegmentPtr LogSegments::make_draft(std::int64_t base_offset) {
  SegmentPtr draft = make(base_offset);
  draft->seal();
  draft->generation = ++generation_;
  // The draft's end offset is not known yet.
  draft->path = directory_ + "/" + SegmentName{base_offset, base_offset + 1, generation_}.text() +
                std::string(draft_suffix);
  return draft;
}

Result<std::vector<SegmentPtr>> LogSegments::install(const SegmentPtr& draft,
                                                     std::int64_t log_start) {
  const std::string path =
      directory_ + "/" +
      SegmentName{draft->base_offset, draft->next_offset, draft->generation}.text();
  TRY(eraser().replace(draft->path, path, EraseCause::own_file));
  TRY(context_.disk.sync_dir(directory_, timeout().deadline()));
  draft->path = path;
  draft->name_durable = true;
  draft->assigned_bytes = draft->synced_bytes = draft->written_bytes;

  const auto beginning_at = [&](std::int64_t offset) {
    return std::ranges::find(segments_, offset, &Segment::base_offset);
  };
  const auto begin =
      draft->base_offset <= log_start ? segments_.begin() : beginning_at(draft->base_offset);
  const auto end = beginning_at(draft->next_offset);
  ENSURE(begin < end);
  ENSURE(end != segments_.end());
  std::vector<SegmentPtr> replaced(begin, end);
  draft->first_append = replaced.front()->first_append;
  draft->last_append = replaced.back()->last_append;
  segments_.insert(segments_.erase(begin, end), draft);
  ++times_replaced_;
  return replaced;
}

Result<> LogSegments::remove_file(const std::string& path, EraseCause cause) {
  Result<> removed = eraser().remove(path, cause);
  if (!removed && removed.error() == Errc::not_found) return {};
  return removed;
}

Result<> LogSegments::remove_files_of(Segment& segment, EraseCause cause) {
  TRY(segment.remove_summary(eraser()));
  return remove_file(segment.path, cause);
}

Result<> LogSegments::remove_replaced_files(std::int64_t end) {
  const std::vector<DirectoryEntry> entries =
      TRY(context_.disk.list(directory_, timeout().deadline()));
  std::set<std::string> in_use;
  for (const SegmentPtr& segment : segments_)
    in_use.insert({segment->path, summary_path_of(segment->path)});
  for (const DirectoryEntry& entry : entries) {
    std::string_view text = entry.name;
    if (text.ends_with(draft_suffix)) text.remove_suffix(draft_suffix.size());
    const std::optional<SegmentName> name = SegmentName::parse(text);
    const std::string path = directory_ + "/" + entry.name;
    const bool may_be_replaced = name && (name->generation != 0 || name->base_offset < end);
    if (may_be_replaced && !in_use.contains(path)) TRY(remove_file(path, EraseCause::compaction));
  }
  return context_.disk.sync_dir(directory_, timeout().deadline());
}

}  // namespace faultline
