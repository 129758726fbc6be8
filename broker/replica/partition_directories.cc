#include "broker/replica/partition_directories.h"

#include <charconv>
#include <optional>

#include "broker/metadata/topic_name.h"
#include "codec/text_checkpoint.h"
#include "runtime/small_files.h"

namespace faultline {
namespace {

constexpr TracePoint log_refused{"node.log_refused", TraceLevel::error};
constexpr TracePoint topic_id_restored{"node.topic_id_restored", TraceLevel::warning};
constexpr TracePoint leftover_removed{"node.leftover_removed", TraceLevel::info};
constexpr TracePoint directory_ignored{"node.directory_ignored", TraceLevel::warning};
constexpr TracePoint removal_failed{"node.removal_failed", TraceLevel::warning};

constexpr std::string_view partition_file = "partition.metadata";
constexpr std::string_view topic_id_key = "topic-id";
constexpr std::string_view deleted_prefix = "deleted~";  // no topic's name has a '~'
constexpr std::size_t partition_file_bytes_max = 64 * 1024;

Slice encode_partition_metadata(const Uuid& topic_id) {
  return codec::seal_checkpoint(std::string(topic_id_key) + " " + to_string(topic_id) + "\n");
}

Result<Uuid> decode_partition_metadata(Bytes bytes) {
  const codec::CheckpointLines lines = TRY(codec::open_checkpoint(bytes));
  if (lines.size() != 1 || lines[0].key != topic_id_key) return Error(Errc::corrupt, "expected one topic-id");
  Result<Uuid> id = parse_uuid(lines[0].value);
  if (!id || id->is_zero()) return Error(Errc::corrupt, "not a topic id: " + lines[0].value);
  return id;
}

}  // namespace

std::optional<TopicPartition> parse_partition_directory(std::string_view directory) {
  const std::size_t dash = directory.rfind('-');
  if (dash == std::string_view::npos) return std::nullopt;
  TopicPartition name;
  name.topic = directory.substr(0, dash);
  const std::string_view digits = directory.substr(dash + 1);
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), name.partition);
  const bool whole = error == std::errc() && end == digits.data() + digits.size();
  if (!whole || to_string(name) != directory || !metadata::check_topic_name(name.topic)) return std::nullopt;
  return name;
}

PartitionDirectories::PartitionDirectories(Env& env, Duration disk_timeout)
    : env_(env),
      disk_timeout_(disk_timeout),
      extents_(env, disk_timeout),
      ids_(env.random.stream("directory ids")),
      removals_(env.tasks) {}

Uuid PartitionDirectories::draw_id() {
  const std::uint64_t high = ids_.next();
  const std::uint64_t low = ids_.next();
  return Uuid::of(high, low);
}

Result<std::vector<PartitionDirectories::FoundDirectory>> PartitionDirectories::find_logs() {
  TRY(extents_.load());
  std::vector<FoundDirectory> found;
  for (const DirectoryEntry& entry : TRY(env_.disk.list("", deadline()))) {
    if (!entry.is_directory) continue;
    if (entry.name.starts_with(deleted_prefix)) {
      remove_in_background(entry.name);
      continue;
    }
    std::optional<TopicPartition> name = parse_partition_directory(entry.name);
    if (!name) continue;
    const std::vector<DirectoryEntry> files = TRY(env_.disk.list(entry.name, deadline()));
    const std::optional<Uuid> topic_id = TRY(read_topic_id(entry.name, files));
    if (!topic_id) {
      TRY(remove_half_made(entry.name, files));
    } else if (TRY(was_never_finished(entry.name, files))) {
      TRY(remove_leftover(entry.name));
    } else {
      found.push_back({std::move(*name), *topic_id});
    }
  }
  return found;
}

/// Restores either copy of the id from the other. Returns: nothing if the directory has neither. Errors: corrupt; as the disk.
Result<std::optional<Uuid>> PartitionDirectories::read_topic_id(const std::string& directory,
                                                                const std::vector<DirectoryEntry>& entries) {
  std::optional<Uuid> named;
  const std::string prefix = std::string(partition_file) + ".";
  for (const DirectoryEntry& entry : entries) {
    const Result<Uuid> id = parse_uuid(entry.name.starts_with(prefix) ? entry.name.substr(prefix.size()) : "");
    if (id) named = *id;
  }
  const std::string path = directory + "/" + std::string(partition_file);
  const Result<Slice> bytes = read_with_retries(env_.disk, env_.clock, path, partition_file_bytes_max, disk_timeout_);
  const Result<Uuid> written = bytes ? decode_partition_metadata(*bytes) : bytes.error();
  if (!written && !named) {
    if (written.error() == Errc::not_found) return std::optional<Uuid>();
    return bytes ? Error(Errc::corrupt, path + ": " + written.error().detail) : bytes.error();
  }
  if (!written && !content_is_lost(written.error())) return written.error();
  if (!written) env_.trace.emit(topic_id_restored, {{"file", path}, {"detail", to_string(written.error())}});
  const Uuid topic_id = written ? *written : *named;
  // One copy is enough to go on with, and the disk may be full.
  if (!written || !named) static_cast<void>(write_topic_id(directory, topic_id));
  return std::optional(topic_id);
}

Result<> PartitionDirectories::write_topic_id(const std::string& directory, const Uuid& topic_id) {
  const std::string path = directory + "/" + std::string(partition_file);
  TRY(env_.disk.open(path + "." + to_string(topic_id), OpenMode::create, deadline()));
  return replace_file(env_.disk, path, encode_partition_metadata(topic_id), deadline());
}

Result<> PartitionDirectories::remove_leftover(const std::string& directory) {
  TRY(remove_tree(env_.disk, directory, deadline()));
  env_.trace.emit(leftover_removed, {{"directory", directory}});
  return env_.disk.sync_dir("", deadline());
}

// partition.metadata is the first file of a directory. If there is a log without it, the file was lost, and the log must not be
// removed. If there are other files, the directory is not a partition's and only has such a name.
Result<> PartitionDirectories::remove_half_made(const std::string& directory, const std::vector<DirectoryEntry>& entries) {
  for (const DirectoryEntry& entry : entries) {
    if (entry.name == checkpoint_file || SegmentName::parse(entry.name)) {
      return Error(Errc::corrupt, directory + " holds a log, but no " + std::string(partition_file));
    }
    if (!entry.name.starts_with(partition_file)) {
      env_.trace.emit(directory_ignored, {{"directory", directory}, {"holds", entry.name}});
      return {};
    }
  }
  return remove_leftover(directory);
}

// The checkpoint is the last file of a new log, and nothing is appended before it. If a log has records but no checkpoint, the
// checkpoint was lost.
Result<bool> PartitionDirectories::was_never_finished(const std::string& directory, const std::vector<DirectoryEntry>& entries) {
  for (const DirectoryEntry& entry : entries) {
    if (entry.name == checkpoint_file) return false;
    if (!SegmentName::parse(entry.name)) continue;
    const std::unique_ptr<File> segment = TRY(env_.disk.open(directory + "/" + entry.name, OpenMode::read, deadline()));
    if (TRY(segment->size()) > 0) return false;
  }
  return true;
}

// If the files cannot be read, the opening fails too, and says why.
Result<> PartitionDirectories::replace_lost_extent(const FoundDirectory& found) {
  const TopicIdPartition id{found.topic_id, found.name.partition};
  if (!extents_.is_incomplete() || extents_.of(id)) return {};
  const Result<DamagedLog> log = open_damaged(found);
  if (log && log->files().checkpoint_state != LogFiles::Checkpoint::read) return {};
  const Result<DurableExtent> extent = log ? log->extent_of_files() : log.error();
  if (!extent && extent.error() == Errc::cancelled) return extent.error();
  if (extent && extent->end > extent->log_start) extents_.note(id, *extent);
  return {};
}

Result<PartitionDirectories::FoundLog> PartitionDirectories::open_log(const FoundDirectory& found, const LogConfig& config) {
  FoundLog opened;
  const RecoveryReport& report = opened.report;
  const std::string directory = to_string(found.name);
  TRY(replace_lost_extent(found));
  Result<std::unique_ptr<PartitionLog>> log =
      PartitionLog::open(LogContext::of(env_, &commons_), directory, LogOpen::existing, config, opened.report,
                         extents_.of({found.topic_id, found.name.partition}));
  if (log) {
    opened.log = std::move(*log);
    return opened;
  }
  if (log.error() == Errc::cancelled) return log.error();
  env_.trace.emit(
      log_refused,
      {{"log", directory}, {"verdict", to_string(report.verdict)}, {"end", report.log_end}, {"detail", report.detail}});
  opened.refused = log.error() == Errc::corrupt;
  return opened;
}

Result<DamagedLog> PartitionDirectories::open_damaged(const FoundDirectory& found) {
  return DamagedLog::open(env_.disk, {env_.clock, disk_timeout_}, to_string(found.name),
                          extents_.of({found.topic_id, found.name.partition}));
}

Result<std::unique_ptr<PartitionLog>> PartitionDirectories::create_log(const TopicPartition& name, const Uuid& topic_id,
                                                                       const LogConfig& config) {
  TRY(extents_.withdraw({topic_id, name.partition}));  // of an earlier log of the same partition
  const std::string directory = to_string(name);
  // Thousands of new logs would use up the reserve.
  if (!metadata::is_internal_topic(name.topic) && !LogContext::of(env_, &commons_).has_space_for(DiskUse::urgent)) {
    return Error(Errc::no_space, "the disk is too full for a new log");
  }
  Result<> made = env_.disk.create_directory(directory, deadline());
  if (!made && made.error() == Errc::already_exists) {
    TRY(put_away(directory));
    made = env_.disk.create_directory(directory, deadline());
  }
  TRY(made);
  TRY(env_.disk.sync_dir("", deadline()));
  TRY(write_topic_id(directory, topic_id));
  RecoveryReport report;
  return PartitionLog::open(LogContext::of(env_, &commons_), directory, LogOpen::create, config, report);
}

Result<> PartitionDirectories::delete_log(const TopicPartition& name) {
  Result<> away = put_away(to_string(name));
  // Not found: an earlier attempt has renamed the directory and reported a failure all the same.
  if (!away && away.error() == Errc::not_found) return {};
  return away;
}

Result<> PartitionDirectories::put_away(const std::string& directory) {
  const std::string away = std::string(deleted_prefix) + to_string(draw_id());
  TRY(env_.disk.rename(directory, away, deadline()));
  TRY(env_.disk.sync_dir("", deadline()));
  remove_in_background(away);
  return {};
}

// One directory at a time and without a deadline: a large log can take a minute, and other work shares the threads of the disk.
void PartitionDirectories::remove_in_background(const std::string& away) {
  removals_.spawn("directory removal", [this, away] {
    const Result<Mutex::Guard> others_are_done = removing_.lock();
    if (!others_are_done) return;
    Result<> removed = remove_tree(env_.disk, away, no_deadline);
    if (removed) removed = env_.disk.sync_dir("", deadline());  // so that its space is free soon
    // The next start removes what is left.
    if (!removed) env_.trace.emit(removal_failed, {{"directory", away}, {"error", to_string(removed.error().code)}});
  });
}

}  // namespace faultline
