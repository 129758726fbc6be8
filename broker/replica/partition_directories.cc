#include "broker/replica/partition_directories.h"

#include <optional>

#include "broker/catalog/bugs.h"
#include "broker/metadata/topic_name.h"
#include "runtime/erase.h"

namespace faultline {
namespace {

constexpr TracePoint log_refused{"node.log_refused", TraceLevel::error};
constexpr TracePoint removal_failed{"node.removal_failed", TraceLevel::warning};
constexpr TracePoint stray_taken_back{"node.stray_taken_back", TraceLevel::warning};

}  // namespace

PartitionDirectories::PartitionDirectories(Env& env, Duration disk_timeout)
    : env_(env),
      disk_timeout_(disk_timeout),
      directories_(env, disk_timeout),
      extents_(env, disk_timeout),
      inventory_(env, disk_timeout),
      strays_(env, disk_timeout),
      ids_(env.random.stream("directory ids")),
      removals_(env.tasks) {}

Uuid PartitionDirectories::sample_id() {
  const std::uint64_t high = ids_.next();
  const std::uint64_t low = ids_.next();
  return Uuid::of(high, low);
}

/// Takes the directory offline. Returns the error `why` unless the broker can continue without the
/// directory.
Result<> PartitionDirectories::take_offline(LogDirectory& data, const Error& why) {
  if (&data == &directories_.first() || why == Errc::cancelled || why == Errc::resource_exhausted)
    return why;
  directories_.fail(data, why);
  return {};
}

LogContext PartitionDirectories::context_in(LogDirectory& data) {
  return {*data.disk, env_.clock, env_.tasks, env_.trace, env_.buggify, &commons_, &data.budget};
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
  for (const std::string& stray : report.strays) {
    TRY(strays_.add(*directories_.home_of(found.id()), stray,
                    "it has a segment's name, but does not continue the log"));
  }
  if (log) {
    opened.log = std::move(*log);
    return opened;
  }

  if (log.error() == Errc::cancelled) return log.error();
  opened.error = log.error();
  opened.refused = log.error() == Errc::corrupt;
  env_.trace.emit(log_refused,
                  {{"log", directory},
                   {"verdict", opened.refused ? verdict_text(report) : to_string(log.error().code)},
                   {"end", report.log_end},
                   {"detail", log.error().detail}});
  return opened;
}

Result<DamagedLog> PartitionDirectories::open_damaged(const FoundDirectory& found) {
  return DamagedLog::open(*directories_.home_of(found.id())->disk, env_.trace, timeout(),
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
  const auto create = [&]() -> Result<std::unique_ptr<PartitionLog>> {
    if (const Result<> made = create_folder(data, wanted); !made) {
      // A folder of this name is not this log's, so delete_log() must not find it.
      directories_.clear_home(wanted.id());
      return made.error();
    }
    TRY(data.disk->sync_dir("", deadline()));
    TRY(write_topic_id(*data.disk, to_string(name), topic_id, deadline()));
    RecoveryReport report;
    return PartitionLog::open(context_in(data), to_string(name), LogOpen::create, config, report);
  };
  Result<std::unique_ptr<PartitionLog>> log = create();
  if (!log) {
    // After a disk error, the next attempt uses another directory. Other errors may be caused by
    // the client's request, for example by a long name.
    const bool is_disk_error = log.error() == Errc::io_error || log.error() == Errc::read_only ||
                               log.error() == Errc::timed_out ||
                               log.error() == Errc::permission_denied;
    if (is_disk_error) TRY(take_offline(data, log.error()));
    return log.error();
  }

  if (!data.failure) TRY(directories_.note_home(wanted.id()));
  if (data.failure) return *data.failure;
  return log;
}

Result<> PartitionDirectories::create_folder(LogDirectory& data, const FoundDirectory& wanted) {
  // A nearly full disk accepts new logs only for internal topics, because thousands of logs would
  // use up its reserve.
  if (!metadata::is_internal_topic(wanted.name.topic) &&
      !context_in(data).has_space_for(DiskUse::urgent)) {
    return Error(Errc::no_space, "the disk is too full for a new log");
  }

  const std::string folder = to_string(wanted.name);
  Result<> made = data.disk->create_directory(folder, deadline());
  if (made || made.error() != Errc::already_exists) return made;
  TRY(free_name(data, wanted));
  return data.disk->create_directory(folder, deadline());
}

/// Makes way for the partition's log. An earlier attempt to create it leaves a blank folder.
Result<> PartitionDirectories::free_name(LogDirectory& data, const FoundDirectory& wanted) {
  const std::string folder = to_string(wanted.name);
  // Known bug: whatever has the name counts as the remains of an earlier attempt.
  if (bug(bugs::taken_name_erased))
    return context_in(data).eraser(deadline()).remove_all(folder, EraseCause::own_file);
  if (TRY(remove_if_blank(data, wanted))) return {};
  return strays_.set_aside(data, folder, "a new log needs its name");
}

Result<bool> PartitionDirectories::remove_if_blank(LogDirectory& data,
                                                   const FoundDirectory& found) {
  const std::string path = to_string(found.name);
  const Result<LogFolder> folder = LogFolder::read(*data.disk, timeout(), path);
  const Result<bool> is_blank = folder ? folder->is_blank(*data.disk, timeout()) : folder.error();
  if (!is_blank && is_blank.error() == Errc::cancelled) return is_blank.error();
  if (!is_blank.has_value() || !*is_blank) return false;
  TRY(put_away(data, path, EraseCause::own_file));
  return true;
}

Result<> PartitionDirectories::set_folder_aside(LogDirectory& data, const FoundDirectory& found,
                                                std::string_view why) {
  const Result<bool> removed = remove_if_blank(data, found);
  if (removed.has_value() && *removed) return {};
  const Result<> renamed = strays_.set_aside(data, to_string(found.name), why);
  return renamed.error() == Errc::cancelled ? renamed : Result<>();
}

Result<> PartitionDirectories::set_log_aside(const FoundDirectory& found, std::string_view why) {
  LogDirectory* home = directories_.home_of(found.id());
  return home == nullptr || home->failure ? Result<>() : set_folder_aside(*home, found, why);
}

Result<bool> PartitionDirectories::take_back_stray(const FoundDirectory& wanted) {
  const std::optional<StrayLog> stray = strays_.find(wanted.name, wanted.topic_id);
  if (!stray) return false;
  LogDirectory& data = *stray->home;
  const std::string folder = to_string(wanted.name);
  if (!TRY(exists(*data.disk, stray->path, deadline()))) {
    strays_.forget(data, stray->path);
    return false;
  }

  // The log may have gone on elsewhere since it was set aside.
  TRY(leave_note(*data.disk, stray->path, damage_file, deadline()));
  if (stray->path != folder) {
    if (TRY(exists(*data.disk, folder, deadline()))) TRY(free_name(data, wanted));
    TRY(rename_to_free_name(*data.disk, stray->path, folder, deadline()));
    // If a later step fails, the next attempt finds the stray under this name.
    strays_.note_renamed(data, stray->path, folder);
  }
  TRY(data.disk->sync_dir("", deadline()));
  directories_.set_home(wanted.id(), data);
  if (const Result<> noted = directories_.note_home(wanted.id()); !noted) {
    directories_.clear_home(wanted.id());
    return noted.error();
  }

  strays_.forget(data, folder);
  env_.trace.emit(stray_taken_back,
                  {{"path", stray->path},
                   {"log", folder},
                   {"why", "the metadata assign it to this broker, and no other broker leads"}});
  return true;
}

Result<> PartitionDirectories::delete_log(const FoundDirectory& found, EraseCause cause) {
  LogDirectory* home = directories_.home_of(found.id());
  if (home == nullptr || home->failure) return {};
  Result<> away = put_away(*home, to_string(found.name), cause);
  // The error not_found means that an earlier attempt renamed the directory but still reported a
  // failure.
  if (!away && away.error() == Errc::not_found) return home->disk->sync_dir("", deadline());
  return away;
}

/// Durably renames the folder to deleted~ID, and then removes it in the background.
Result<> PartitionDirectories::put_away(LogDirectory& data, const std::string& folder,
                                        EraseCause cause) {
  const std::string away = name_of_deleted_folder(sample_id());
  TRY(context_in(data).eraser(deadline()).mark_for_removal(folder, away, cause));
  TRY(data.disk->sync_dir("", deadline()));
  remove_in_background(data, away);
  return {};
}

// Removes one folder at a time, because other work shares the disk's threads.
void PartitionDirectories::remove_in_background(LogDirectory& data, const std::string& away) {
  removals_.spawn("directory removal", [this, &data, away] {
    const Result<Mutex::Guard> others_are_done = removing_.lock();
    if (!others_are_done) return;
    Result<> removed = remove_log_folder(*data.disk, env_.trace, away);
    if (!removed && removed.error() == Errc::directory_not_empty)
      removed = strays_.set_aside(
          data, away, "these files were in the folder of a removed log, and not part of it");
    // The sync frees the folder's space sooner.
    if (removed) removed = data.disk->sync_dir("", deadline());
    // The broker removes any remaining files at its next start.
    if (!removed)
      env_.trace.emit(removal_failed,
                      {{"directory", away}, {"error", to_string(removed.error().code)}});
  });
}

}  // namespace faultline
