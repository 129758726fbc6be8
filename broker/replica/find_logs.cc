// The part of PartitionDirectories that decides, at a start, which folder is a partition's log.
//
// Reading is kept apart from changing, because commands that only list use it too. find_logs()
// collects each change as a chore, and take_logs() makes them.
//
// The second copy of a log becomes a stray without a comparison, which would read both copies at
// the start, and only save an operator one command. The other copy is not removed while the noted
// one is marked as damaged.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/replica/partition_directories.h"
#include "runtime/stray.h"

namespace faultline {
namespace {

constexpr TracePoint topic_id_restored{"node.topic_id_restored", TraceLevel::warning};
constexpr TracePoint directory_ignored{"node.directory_ignored", TraceLevel::warning};
constexpr TracePoint log_adopted{"node.log_adopted", TraceLevel::info};

constexpr std::string_view set_aside_earlier = "it was set aside at an earlier start";

}  // namespace

Result<std::vector<PartitionDirectories::FoundDirectory>> PartitionDirectories::find_logs() {
  TRY(extents_.load());
  TRY(inventory_.load());
  chores_.clear();
  Candidates candidates;
  for (LogDirectory& data : directories_.all()) {
    if (data.failure) continue;
    if (const Result<> listed = find_logs_in(data, candidates); !listed)
      TRY(take_offline(data, listed.error()));
  }

  std::vector<FoundDirectory> found;
  for (auto& [id, copies] : candidates) {
    std::erase_if(copies, [](const Candidate& copy) { return copy.data->failure.has_value(); });
    if (!copies.empty() && !directories_.is_offline(id)) found.push_back(TRY(choose(copies)));
  }
  return found;
}

Result<std::vector<PartitionDirectories::FoundDirectory>> PartitionDirectories::take_logs() {
  std::vector<FoundDirectory> found = TRY(find_logs());
  TRY(extents_.remove_if_unreadable());
  for (const Chore& chore : std::exchange(chores_, {})) {
    if (chore.data->failure) continue;
    if (const Result<> done = chore.run(); !done) TRY(take_offline(*chore.data, done.error()));
  }
  forget_finished_removals();

  std::erase_if(found, [&](const FoundDirectory& log) {
    return directories_.is_offline(log.id()) || directories_.home_of(log.id())->failure;
  });
  return found;
}

Result<> PartitionDirectories::find_logs_in(LogDirectory& data, Candidates& candidates) {
  for (const DirectoryEntry& entry : TRY(data.disk->list("", deadline()))) {
    if (former_name_of_stray(entry.name)) {
      chores_.push_back({&data, [this, &data, entry] {
                           return strays_.add(data, entry.name, set_aside_earlier);
                         }});
    } else if (is_name_of_deleted_folder(entry.name) && (entry.is_directory || entry.is_link)) {
      chores_.push_back({&data, [this, &data, entry] {
                           remove_in_background(data, entry.name);
                           return Result<>();
                         }});
    } else if (entry.name == placement_directory && &data == &directories_.first()) {
      TRY(directories_.load());
    } else if (const auto name = parse_partition_directory(entry.name);
               name && entry.is_directory) {
      TRY(examine_folder(data, *name, candidates));
    }
  }
  return {};
}

Result<> PartitionDirectories::examine_folder(LogDirectory& data, const TopicPartition& name,
                                              Candidates& candidates) {
  const LogFolder folder = TRY(LogFolder::read(*data.disk, timeout(), to_string(name)));
  const FoundDirectory log{name, folder.topic_id.value_or(Uuid())};
  const auto later = [&](std::function<Result<>()> chore) -> Result<> {
    chores_.push_back({&data, std::move(chore)});
    return {};
  };
  const auto set_aside_later = [&](std::string why) {
    return later([this, &data, path = folder.path, why = std::move(why)] {
      const Result<> renamed = strays_.set_aside(data, path, why);
      return renamed.error() == Errc::cancelled ? renamed : Result<>();
    });
  };

  if (!folder.topic_id && folder.has_log())
    return set_aside_later("it holds a log, but no topic id that a Faultline broker has written");
  if (!folder.topic_id) {
    // A log is listed before its folder is created, and gets its id right afterwards.
    const bool was_begun = std::ranges::any_of(inventory_.content().logs, [&](const auto& listed) {
      return listed.first.partition == name.partition && listed.second == name.topic;
    });
    if (was_begun && TRY(folder.is_blank(*data.disk, timeout())))
      return later(
          [this, &data, log] { return put_away(data, to_string(log.name), EraseCause::own_file); });
    env_.trace.emit(directory_ignored, {{"directory", folder.path}, {"why", "it holds no log"}});
    return {};
  }

  if (const std::string* topic = inventory_.name_of(log.topic_id); topic && *topic != name.topic)
    return set_aside_later(
        fmt::format("it is a copy of a log of topic {} under another name", *topic));

  // A placement note for this directory would belong to a later log of the partition.
  const auto removal = inventory_.content().removals.find({log.id(), data.id});
  if (removal != inventory_.content().removals.end() && removal->second.topic == name.topic &&
      !directories_.belongs_in(log.id(), data)) {
    return later([this, &data, path = folder.path, cause = removal->second.cause] {
      return put_away(data, path, cause);
    });
  }

  // The checkpoint is created last, and before any append. A log that has lost it with all its
  // records still has an extent.
  const bool may_be_unfinished = !folder.has_checkpoint() && !extents_.of(log.id());
  if (may_be_unfinished && TRY(folder.is_blank(*data.disk, timeout())))
    return later(
        [this, &data, log] { return put_away(data, to_string(log.name), EraseCause::own_file); });

  candidates[log.id()].push_back({&data, log});
  for (const DirectoryEntry& file : folder.files) {
    if (!former_name_of_stray(file.name)) continue;
    TRY(later([this, &data, path = folder.path + "/" + file.name] {
      return strays_.add(data, path, set_aside_earlier);
    }));
  }
  if (folder.lost_id_copy == Errc::none) return {};
  return later([this, &data, log, lost = folder.lost_id_copy] {
    env_.trace.emit(topic_id_restored, {{"log", to_string(log.name)}, {"detail", to_string(lost)}});
    // Ignore a failed write, because one copy is enough and the disk may be full.
    static_cast<void>(write_topic_id(*data.disk, to_string(log.name), log.topic_id, deadline()));
    return Result<>();
  });
}

/// Chooses among the folders of one partition. The others are kept as strays, because nothing shows
/// that the chosen folder has all their records.
Result<PartitionDirectories::FoundDirectory> PartitionDirectories::choose(
    const std::vector<Candidate>& copies) {
  const FoundDirectory& log = copies.front().log;
  for (const Candidate& copy : copies) {
    if (copy.log.name == log.name) continue;
    return Error(Errc::invalid_argument,
                 fmt::format("the folders {} and {} are both partition {} of the topic with id {}; "
                             "move the one that is a copy out of the data directory",
                             to_string(log.name), to_string(copy.log.name), log.name.partition,
                             to_string(log.topic_id)));
  }

  const auto at_home = std::ranges::find_if(
      copies, [&](const Candidate& copy) { return directories_.belongs_in(log.id(), *copy.data); });
  LogDirectory* const home = at_home != copies.end() ? at_home->data : copies.front().data;
  directories_.set_home(log.id(), *home);
  if (at_home == copies.end())
    chores_.push_back({home, [this, home, log] { return adopt(log, *home); }});

  for (const Candidate& copy : copies) {
    if (copy.data == home) continue;
    chores_.push_back({copy.data, [this, home, copy] {
                         return set_folder_aside(
                             *copy.data, copy.log,
                             "the broker uses the copy of this log in " + home->path);
                       }});
  }
  return log;
}

/// Makes a log that was found outside its expected directory this broker's replica.
Result<> PartitionDirectories::adopt(const FoundDirectory& found, LogDirectory& data) {
  // Either an operator has moved the log here, or this is an old copy of a lost log. So the log may
  // lack acknowledged records.
  const std::string name = to_string(found.name);
  if (directories_.is_noted(found.id())) TRY(leave_note(*data.disk, name, damage_file, deadline()));
  env_.trace.emit(log_adopted, {{"log", name}, {"directory", data.path}});
  return directories_.note_home(found.id());
}

/// A removal is finished if its directory has been read, or if the directory has been replaced.
void PartitionDirectories::forget_finished_removals() {
  const std::deque<LogDirectory>& all = directories_.all();
  for (const auto& [key, removal] : std::map(inventory_.content().removals)) {
    const auto home = std::ranges::find(all, key.second, &LogDirectory::id);
    if (home != all.end() ? !home->failure : directories_.offline_count() == 0)
      inventory_.forget_removal(key);
  }
}

}  // namespace faultline
