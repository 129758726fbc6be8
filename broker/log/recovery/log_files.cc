#include "broker/log/recovery/log_files.h"

#include <algorithm>

#include "broker/catalog/counters.h"
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "broker/log/checkpoint/unrepaired_ranges.h"
#include "broker/log/segment/segment.h"
#include "runtime/small_files.h"
#include "runtime/stray.h"

namespace faultline {
namespace {

std::string_view without(std::string_view name, std::string_view suffix) {
  return name.ends_with(suffix) ? name.substr(0, name.size() - suffix.size()) : name;
}

Result<> find_segments(Disk& disk, DiskTimeout timeout, const std::string& directory,
                       LogFiles& files) {
  std::vector<SegmentName> names;
  for (const std::string& name : files.names) {
    if (const std::optional<SegmentName> segment = SegmentName::parse(name))
      names.push_back(*segment);
    if (name.ends_with(draft_suffix) && is_name_of_log_file(name))
      files.leftovers.push_back({name});
  }
  for (const SegmentName& replaced : take_replaced(names))
    files.leftovers.push_back({replaced.text(), EraseCause::compaction});

  for (const SegmentName& name : names) {
    const std::unique_ptr<File> file =
        TRY(disk.open(directory + "/" + name.text(), OpenMode::read, timeout.deadline()));
    const std::uint64_t bytes = TRY(file->size());
    files.compaction.reach = std::max(files.compaction.reach, name.next_offset);
    // An empty segment in the middle is either a leftover or has lost its content. The offsets of
    // the next segment distinguish the two cases.
    if (bytes == 0 && name != names.back()) {
      files.leftovers.push_back({name.text()});
    } else {
      files.segments.push_back({name, bytes});
    }
  }
  return {};
}

/// Reads the checkpoint file. If it is missing or damaged, derives a checkpoint from the first
/// segment and `known`.
Result<> read_checkpoint(Disk& disk, DiskTimeout timeout, const std::string& directory,
                         const std::optional<DurableExtent>& known, LogFiles& files) {
  if (files.has(checkpoint_file)) {
    const std::optional<Slice> bytes =
        TRY(read_log_file(disk, timeout, directory + "/" + std::string(checkpoint_file)));
    const Result<LogCheckpoint> checkpoint = LogCheckpoint::decode(bytes.value_or(Slice()));
    files.checkpoint_state =
        checkpoint ? LogFiles::Checkpoint::read : LogFiles::Checkpoint::damaged;
    if (checkpoint) files.checkpoint = *checkpoint;
    if (checkpoint) return {};
  }

  std::int64_t start = files.segments.empty() ? first_value<std::int64_t>(counters::offset, 0)
                                              : files.segments.front().base_offset;
  if (known) start = std::max(start, known->log_start);
  // The log may have acknowledged records before their sync.
  files.checkpoint = {.log_start = start,
                      .recovery_point = known ? std::max(start, known->end) : start,
                      .high_watermark = start,
                      .page_cache = known.has_value()};
  if (known) files.checkpoint_state = LogFiles::Checkpoint::restored;
  return {};
}

// Segments can remain below the log start if a crash prevented or undid their removal.
void drop_segments_below_start(LogFiles& files) {
  std::size_t dead = 0;
  while (dead + 1 < files.segments.size() &&
         files.segments[dead + 1].base_offset <= files.checkpoint.log_start)
    files.leftovers.push_back({files.segments[dead++].text(), EraseCause::log_start});
  files.segments_below_start = static_cast<std::uint32_t>(dead);
  files.segments.erase(files.segments.begin(),
                       files.segments.begin() + static_cast<std::ptrdiff_t>(dead));
}

// Retention marks only segments that end at or below the log start. So a marked file that begins at
// or after the first segment was named by an operator.
void find_deleted_segments(LogFiles& files) {
  std::int64_t start = files.checkpoint.log_start;
  if (!files.segments.empty()) start = std::min(start, files.segments.front().base_offset);
  for (const std::string& name : files.names) {
    if (!name.ends_with(deleted_suffix)) continue;
    const std::optional<SegmentName> segment = SegmentName::parse(without(name, deleted_suffix));
    if (segment && segment->base_offset < start) files.leftovers.push_back({name});
  }
}

}  // namespace

bool is_name_of_records(std::string_view name) {
  return SegmentName::parse(without(name, draft_suffix)) ||
         SegmentName::parse(without(name, deleted_suffix)) ||
         SegmentName::parse(former_name_of_stray(name).value_or(""));
}

bool is_name_of_log_file(std::string_view name) {
  const std::string_view saved = without(name, draft_suffix);
  return saved == checkpoint_file || saved == epoch_file || saved == producer_file ||
         saved == compaction_file || saved == unrepaired_file || name == damage_file ||
         name == torn_file || name == salvage_file || is_name_of_records(name);
}

Result<std::optional<Slice>> read_log_file(Disk& disk, DiskTimeout timeout,
                                           const std::string& path) {
  const Result<Slice> bytes =
      read_with_retries(disk, timeout.clock, path, checkpoint_bytes_max, timeout.duration);
  if (bytes) return std::optional(*bytes);
  if (content_is_lost(bytes.error())) return std::optional<Slice>();
  return bytes.error();
}

bool LogFiles::has(std::string_view name) const { return std::ranges::binary_search(names, name); }

Result<LogFiles> LogFiles::read(Disk& disk, DiskTimeout timeout, const std::string& directory,
                                const std::optional<DurableExtent>& known) {
  LogFiles files;
  for (DirectoryEntry& entry : TRY(disk.list(directory, timeout.deadline()))) {
    if (!entry.is_directory) files.names.push_back(std::move(entry.name));
  }

  const auto content_of = [&](std::string_view name) -> Result<Slice> {
    if (!files.has(name)) return Slice();
    return TRY(read_log_file(disk, timeout, directory + "/" + std::string(name))).value_or(Slice());
  };
  if (Result<EpochCache> epochs = decode_epochs(TRY(content_of(epoch_file))))
    files.epochs = std::move(*epochs);
  if (const auto compaction = CompactionCheckpoint::decode(TRY(content_of(compaction_file))))
    files.compaction = *compaction;

  TRY(find_segments(disk, timeout, directory, files));
  TRY(read_checkpoint(disk, timeout, directory, known, files));
  drop_segments_below_start(files);
  find_deleted_segments(files);
  return files;
}

}  // namespace faultline
