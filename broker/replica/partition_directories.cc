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
constexpr TracePoint log_adopted{"node.log_adopted", TraceLevel::info};
constexpr TracePoint stale_copy_removed{"node.stale_copy_removed", TraceLevel::warning};
constexpr TracePoint second_copy_kept{"node.second_copy_kept", TraceLevel::warning};
constexpr TracePoint removal_failed{"node.removal_failed", TraceLevel::warning};

constexpr std::string_view partition_file = "partition.metadata";
constexpr std::string_view topic_id_key = "topic-id";
constexpr std::string_view deleted_prefix = "deleted~";  // No topic name contains a '~'.
constexpr std::size_t partition_file_bytes_max = 64 * 1024;

Slice encode_partition_metadata(const Uuid& topic_id) {
  return codec::seal_checkpoint(std::string(topic_id_key) + " " + to_string(topic_id) + "\n");
}

Result<Uuid> decode_partition_metadata(Bytes bytes) {
  const codec::CheckpointLines lines = TRY(codec::open_checkpoint(bytes));
  if (lines.size() != 1 || lines[0].key != topic_id_key)
    return Error(Errc::corrupt, "expected one topic-id");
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
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), name.partition);
  const bool whole = error == std::errc() && end == digits.data() + digits.size();
  if (!whole || to_string(name) != directory || !metadata::check_topic_name(name.topic))
    return std::nullopt;
  return name;
}

PartitionDirectories::PartitionDirectories(Env& env, Duration disk_timeout)
    : env_(env),
      disk_timeout_(disk_timeout),
      directories_(env, disk_timeout),
      extents_(env, disk_timeout),
      ids_(env.random.stream("directory ids")),
      removals_(env.tasks) {}

Uuid PartitionDirectories::sample_id() {
  const std::uint64_t high = ids_.next();
  const std::uint64_t low = ids_.next();
  return Uuid::of(high, low);
}

Result<std::vector<PartitionDirectories::FoundDirectory>> PartitionDirectories::find_logs() {
  TRY(extents_.load());
  std::vector<FoundDirectory> found;
  std::vector<std::pair<FoundDirectory, LogDirectory*>> elsewhere;

  for (LogDirectory& data : directories_.all()) {
    if (data.failure) continue;
    const Result<std::vector<FoundDirectory>> logs = find_logs_in(data);
    if (!logs) {
      TRY(take_offline(data, logs.error()));
      continue;
    }
    for (const FoundDirectory& log : *logs) {
      if (directories_.belongs_in(log.id(), data)) {
        directories_.set_home(log.id(), data);
        found.push_back(log);
      } else {
        elsewhere.emplace_back(log, &data);
      }
    }
  }

  for (const auto& [log, data] : elsewhere) {
    if (!data->failure && TRY(adopt(log, *data))) found.push_back(log);
  }
  std::erase_if(found,
                [&](const FoundDirectory& log) { return directories_.is_offline(log.id()); });
  return found;
}

/// Takes the directory offline. Returns the error `why` unless the broker can continue without the
/// directory.
Result<> PartitionDirectories::take_offline(LogDirectory& data, const Error& why) {
  if (&data == &directories_.first() || why == Errc::cancelled || why == Errc::resource_exhausted)
    return why;
  directories_.fail(data, why);
  return {};
}

/// Handles a log that was found outside its expected directory. Returns whether the log becomes
/// this broker's replica.
Result<bool> PartitionDirectories::adopt(const FoundDirectory& found, LogDirectory& data) {
  if (directories_.is_offline(found.id())) return false;

  const std::string name = to_string(found.name);
  if (const LogDirectory* home = directories_.home_of(found.id())) {
    // The copy in `home` may be outdated, if it was adopted while `data` was offline. The copy in
    // `data` may then be the only one with some records.
    const auto damage =
        home->disk->open(name + "/" + std::string(damage_file), OpenMode::read, deadline());
    if (damage || damage.error() != Errc::not_found) {
      env_.trace.emit(second_copy_kept,
                      {{"log", name},
                       {"directory", data.path},
                       {"why", "the copy in " + home->path + " is in use, but may lack records"},
                       {"fix", "to use this copy instead, stop the broker and remove that one"}});
      return false;
    }
    env_.trace.emit(stale_copy_removed, {{"log", name}, {"directory", data.path}});
    if (const Result<> away = put_away(*data.disk, name); !away)
      TRY(take_offline(data, away.error()));
    return false;
  }

  // Either an operator has moved the log here, or this is an old copy of a lost log. So the log may
  // lack acknowledged records.
  if (directories_.is_noted(found.id())) {
    if (const Result<bool> noted = leave_note(*data.disk, name, damage_file, deadline()); !noted) {
      TRY(take_offline(data, noted.error()));
      return false;
    }
  }

  env_.trace.emit(log_adopted, {{"log", name}, {"directory", data.path}});
  directories_.set_home(found.id(), data);
  TRY(directories_.note_home(found.id()));
  return true;
}

LogContext PartitionDirectories::context_in(LogDirectory& data) {
  return {*data.disk, env_.clock, env_.tasks, env_.trace, env_.buggify, &commons_, &data.budget};
}

Result<std::vector<PartitionDirectories::FoundDirectory>> PartitionDirectories::find_logs_in(
    LogDirectory& data) {
  Disk& disk = *data.disk;
  std::vector<FoundDirectory> found;
  for (const DirectoryEntry& entry : TRY(disk.list("", deadline()))) {
    if (!entry.is_directory) continue;
    if (entry.name == placement_directory && &data == &directories_.first())
      TRY(directories_.load());
    if (entry.name.starts_with(deleted_prefix)) {
      remove_in_background(disk, entry.name);
      continue;
    }

    std::optional<TopicPartition> name = parse_partition_directory(entry.name);
    if (!name) continue;
    const std::vector<DirectoryEntry> files = TRY(disk.list(entry.name, deadline()));
    const std::optional<Uuid> topic_id = TRY(read_topic_id(disk, entry.name, files));
    if (!topic_id) {
      TRY(remove_half_made(disk, entry.name, files));
    } else if (TRY(was_never_finished(disk, entry.name, files))) {
      TRY(remove_leftover(disk, entry.name));
    } else {
      found.push_back({std::move(*name), *topic_id});
    }
  }
  return found;
}

/// Reads the topic id, which is stored twice: in partition.metadata and in a file name. A lost copy
/// is restored from the other copy. Returns nothing if the directory has neither copy. Errors:
/// corrupt; any disk error.
Result<std::optional<Uuid>> PartitionDirectories::read_topic_id(
    Disk& disk, const std::string& directory, const std::vector<DirectoryEntry>& entries) {
  std::optional<Uuid> named;
  const std::string prefix = std::string(partition_file) + ".";
  for (const DirectoryEntry& entry : entries) {
    const Result<Uuid> id =
        parse_uuid(entry.name.starts_with(prefix) ? entry.name.substr(prefix.size()) : "");
    if (id) named = *id;
  }

  const std::string path = directory + "/" + std::string(partition_file);
  const Result<Slice> bytes =
      read_with_retries(disk, env_.clock, path, partition_file_bytes_max, disk_timeout_);
  const Result<Uuid> written = bytes ? decode_partition_metadata(*bytes) : bytes.error();
  if (!written && !named) {
    if (written.error() == Errc::not_found) return std::optional<Uuid>();
    return bytes ? Error(Errc::corrupt, path + ": " + written.error().detail) : bytes.error();
  }

  if (!written && !content_is_lost(written.error())) return written.error();
  if (!written)
    env_.trace.emit(topic_id_restored, {{"file", path}, {"detail", to_string(written.error())}});
  const Uuid topic_id = written ? *written : *named;
  // Ignore a failed write, because one copy is enough and the disk may be full.
  if (!written || !named) static_cast<void>(write_topic_id(disk, directory, topic_id));
  return std::optional(topic_id);
}

Result<> PartitionDirectories::write_topic_id(Disk& disk, const std::string& directory,
                                              const Uuid& topic_id) {
  const std::string path = directory + "/" + std::string(partition_file);
  TRY(disk.open(path + "." + to_string(topic_id), OpenMode::create, deadline()));
  return replace_file(disk, path, encode_partition_metadata(topic_id), deadline());
}

Result<> PartitionDirectories::remove_leftover(Disk& disk, const std::string& directory) {
  TRY(remove_tree(disk, directory, deadline()));
  env_.trace.emit(leftover_removed, {{"directory", directory}});
  return disk.sync_dir("", deadline());
}

// Removes a directory without partition.metadata if its creation was interrupted. That file is
// created first, so if the directory holds a log, the file was lost and the log must stay. A
// directory with unrelated files is ignored, because it does not belong to a partition.
Result<> PartitionDirectories::remove_half_made(Disk& disk, const std::string& directory,
                                                const std::vector<DirectoryEntry>& entries) {
  for (const DirectoryEntry& entry : entries) {
    if (entry.name == checkpoint_file || SegmentName::parse(entry.name)) {
      return Error(Errc::corrupt,
                   directory + " holds a log, but no " + std::string(partition_file));
    }
    if (!entry.name.starts_with(partition_file)) {
      env_.trace.emit(directory_ignored, {{"directory", directory}, {"holds", entry.name}});
      return {};
    }
  }
  return remove_leftover(disk, directory);
}

// Returns whether the log's creation was interrupted. The checkpoint is created last, and before
// any append. So a log with records but no checkpoint was complete, and has lost its checkpoint.
Result<bool> PartitionDirectories::was_never_finished(Disk& disk, const std::string& directory,
                                                      const std::vector<DirectoryEntry>& entries) {
  for (const DirectoryEntry& entry : entries) {
    if (entry.name == checkpoint_file) return false;
    if (!SegmentName::parse(entry.name)) continue;
    const std::unique_ptr<File> segment =
        TRY(disk.open(directory + "/" + entry.name, OpenMode::read, deadline()));
    if (TRY(segment->size()) > 0) return false;
  }
  return true;
}

// Rebuilds a lost `DurableExtent` from the log's files. Read errors are ignored here, because
// opening the log then fails and reports them.
//
// The log may have lost its end too, and the new extent would hide that at the next start. So the
// log is first marked as torn. A full disk does not keep the log from opening.
Result<> PartitionDirectories::replace_lost_extent(const FoundDirectory& found) {
  const TopicIdPartition id{found.topic_id, found.name.partition};
  if (!extents_.is_incomplete() || extents_.of(id)) return {};
  const Result<bool> noted =
      leave_note(*directories_.home_of(id)->disk, to_string(found.name), torn_file, deadline());
  if (!noted && noted.error() != Errc::no_space) return noted.error();

  const Result<DamagedLog> log = open_damaged(found);
  if (log && log->files().checkpoint_state != LogFiles::Checkpoint::read) return {};
  const Result<DurableExtent> extent = log ? log->extent_of_files() : log.error();
  if (!extent && extent.error() == Errc::cancelled) return extent.error();
  if (extent && extent->end > extent->log_start) extents_.note(id, *extent);
  return {};
}

Result<PartitionDirectories::FoundLog> PartitionDirectories::open_log(const FoundDirectory& found,
                                                                      const LogConfig& config) {
  FoundLog opened;
  const RecoveryReport& report = opened.report;
  const std::string directory = to_string(found.name);
  const auto recover = [&]() -> Result<std::unique_ptr<PartitionLog>> {
    TRY(replace_lost_extent(found));
    return PartitionLog::open(context_in(*directories_.home_of(found.id())), directory,
                              LogOpen::existing, config, opened.report, extents_.of(found.id()));
  };
  Result<std::unique_ptr<PartitionLog>> log = recover();
  if (log) {
    opened.log = std::move(*log);
    return opened;
  }

  if (log.error() == Errc::cancelled) return log.error();
  env_.trace.emit(log_refused, {{"log", directory},
                                {"verdict", to_string(report.verdict)},
                                {"end", report.log_end},
                                {"detail", report.detail}});
  opened.refused = log.error() == Errc::corrupt;
  return opened;
}

Result<DamagedLog> PartitionDirectories::open_damaged(const FoundDirectory& found) {
  return DamagedLog::open(*directories_.home_of(found.id())->disk, {env_.clock, disk_timeout_},
                          to_string(found.name),
                          extents_.of({found.topic_id, found.name.partition}));
}

Result<std::unique_ptr<PartitionLog>> PartitionDirectories::create_log(const TopicPartition& name,
                                                                       const Uuid& topic_id,
                                                                       const LogConfig& config) {
  const FoundDirectory wanted{name, topic_id};
  // Any existing extent or note belongs to an earlier log of the same partition, or to an earlier
  // attempt.
  TRY(extents_.withdraw(wanted.id()));
  TRY(directories_.forget(wanted.id()));

  if (!directories_.can_take_logs())
    return Error(Errc::io_error, "all data directories are offline");
  LogDirectory& data = directories_.emptiest();
  directories_.set_home(wanted.id(), data);
  Result<std::unique_ptr<PartitionLog>> log = create_in(data, wanted, config);
  if (!log) {
    // After a disk error, the next attempt uses another directory. Other errors may be caused by
    // the client's request, for example by a long name.
    const bool is_disk_error = log.error() == Errc::io_error || log.error() == Errc::read_only ||
                               log.error() == Errc::timed_out;
    if (is_disk_error) TRY(take_offline(data, log.error()));
    return log.error();
  }

  if (!data.failure) TRY(directories_.note_home(wanted.id()));
  if (data.failure) return *data.failure;
  return log;
}

Result<std::unique_ptr<PartitionLog>> PartitionDirectories::create_in(LogDirectory& data,
                                                                      const FoundDirectory& wanted,
                                                                      const LogConfig& config) {
  Disk& disk = *data.disk;
  const std::string directory = to_string(wanted.name);
  // A nearly full disk accepts new logs only for internal topics, because thousands of logs would
  // use up its reserve.
  if (!metadata::is_internal_topic(wanted.name.topic) &&
      !context_in(data).has_space_for(DiskUse::urgent)) {
    return Error(Errc::no_space, "the disk is too full for a new log");
  }

  Result<> made = disk.create_directory(directory, deadline());
  if (!made && made.error() == Errc::already_exists) {
    TRY(put_away(disk, directory));
    made = disk.create_directory(directory, deadline());
  }
  TRY(made);

  TRY(disk.sync_dir("", deadline()));
  TRY(write_topic_id(disk, directory, wanted.topic_id));
  RecoveryReport report;
  return PartitionLog::open(context_in(data), directory, LogOpen::create, config, report);
}

Result<> PartitionDirectories::delete_log(const FoundDirectory& found) {
  const LogDirectory* home = directories_.home_of(found.id());
  if (home == nullptr || home->failure) return {};
  Result<> away = put_away(*home->disk, to_string(found.name));
  // The error not_found means that an earlier attempt renamed the directory but still reported a
  // failure.
  if (!away && away.error() == Errc::not_found) return {};
  return away;
}

/// Durably renames the directory to deleted~ID, and then removes it in the background.
Result<> PartitionDirectories::put_away(Disk& disk, const std::string& directory) {
  const std::string away = std::string(deleted_prefix) + to_string(sample_id());
  TRY(disk.rename(directory, away, deadline()));
  TRY(disk.sync_dir("", deadline()));
  remove_in_background(disk, away);
  return {};
}

// Removes one directory at a time, because other work shares the disk's threads. There is no
// deadline, because a large log can take a minute.
void PartitionDirectories::remove_in_background(Disk& disk, const std::string& away) {
  removals_.spawn("directory removal", [this, &disk, away] {
    const Result<Mutex::Guard> others_are_done = removing_.lock();
    if (!others_are_done) return;
    Result<> removed = remove_tree(disk, away, no_deadline);
    // The sync frees the directory's space sooner.
    if (removed) removed = disk.sync_dir("", deadline());
    // The broker removes any remaining files at its next start.
    if (!removed)
      env_.trace.emit(removal_failed,
                      {{"directory", away}, {"error", to_string(removed.error().code)}});
  });
}

}  // namespace faultline
