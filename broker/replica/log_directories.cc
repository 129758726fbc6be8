#include "broker/replica/log_directories.h"

#include <algorithm>
#include <charconv>
#include <tuple>
#include <utility>

#include "base/check.h"
#include "runtime/erase.h"

namespace faultline {
namespace {

constexpr TracePoint directory_offline{"node.directory_offline", TraceLevel::error};

std::string path_of_note(const TopicIdPartition& log, const Uuid& directory) {
  return std::string(placement_directory) + "/" + to_string(log.topic_id) + "." +
         std::to_string(log.partition) + "." + to_string(directory);
}

/// Parses the file name of a placement note: `<topic id>.<partition>.<directory id>`.
std::optional<std::pair<TopicIdPartition, Uuid>> parse_note(std::string_view name) {
  const std::size_t first = name.find('.');
  const std::size_t last = name.rfind('.');
  if (first == last) return std::nullopt;
  const Result<Uuid> topic = parse_uuid(name.substr(0, first));
  const Result<Uuid> directory = parse_uuid(name.substr(last + 1));
  std::int32_t index = 0;
  const auto [end, error] = std::from_chars(name.data() + first + 1, name.data() + last, index);
  if (!topic || !directory || error != std::errc() || end != name.data() + last)
    return std::nullopt;
  return std::pair(TopicIdPartition{*topic, index}, *directory);
}

bool is_usable(const LogDirectory& directory) { return directory.takes_logs && !directory.failure; }

}  // namespace

std::size_t LogDirectories::offline_count() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(all_, [](const LogDirectory& one) { return one.failure.has_value(); }));
}

bool LogDirectories::can_take_logs() const { return std::ranges::any_of(all_, is_usable); }

void LogDirectories::fail(LogDirectory& directory, const Error& why) {
  ENSURE(&directory != &first());
  if (directory.failure) return;
  directory.failure = why;
  env_.trace.emit(directory_offline,
                  {{"directory", directory.path},
                   {"why", to_string(why)},
                   {"effect", "its replicas are offline, and those in the other directories go on"},
                   {"fix",
                    "stop the broker; mount the disk again, or give a new one to `faultline "
                    "format`; start the broker"}});
  if (failure_listener_) failure_listener_();
}

Result<> LogDirectories::load() {
  const Result<std::vector<DirectoryEntry>> entries =
      env_.disk.list(placement_directory, deadline());
  if (!entries) return entries.error() == Errc::not_found ? Result<>() : entries.error();
  for (const DirectoryEntry& entry : *entries) {
    if (const auto note = parse_note(entry.name)) notes_.insert(*note);
  }
  // The previous process may have ended after it changed a placement note but before it synced the
  // change.
  TRY(env_.disk.sync_dir("", deadline()));
  has_placement_directory_ = true;
  return env_.disk.sync_dir(placement_directory, deadline());
}

std::vector<TopicIdPartition> LogDirectories::noted_logs() const {
  std::vector<TopicIdPartition> logs;
  logs.reserve(notes_.size());
  for (const auto& [log, directory] : notes_) logs.push_back(log);
  return logs;
}

bool LogDirectories::belongs_in(const TopicIdPartition& log, const LogDirectory& directory) const {
  const auto note = notes_.find(log);
  return note == notes_.end() ? &directory == &all_.front() : note->second == directory.id;
}

bool LogDirectories::is_offline(const TopicIdPartition& log) const {
  const auto note = notes_.find(log);
  if (note == notes_.end()) return false;
  const auto named = std::ranges::find(all_, note->second, &LogDirectory::id);
  if (named != all_.end()) return named->failure.has_value();
  // No directory has the noted id. The log may be in a failed directory whose id is unknown.
  return std::ranges::any_of(
      all_, [](const LogDirectory& one) { return one.failure && one.id.is_zero(); });
}

bool LogDirectories::lacks_directory() const {
  return std::ranges::any_of(notes_, [&](const auto& note) {
    return std::ranges::count(all_, note.second, &LogDirectory::id) == 0;
  });
}

LogDirectory* LogDirectories::home_of(const TopicIdPartition& log) const {
  const auto home = homes_.find(log);
  return home == homes_.end() ? nullptr : home->second;
}

LogDirectory& LogDirectories::emptiest() {
  return *std::ranges::min_element(all_, {}, [](const LogDirectory& one) {
    return std::tuple(!is_usable(one), one.is_cordoned,
                      !one.budget.suffices_for(DiskUse::produced, 0), one.log_count);
  });
}

void LogDirectories::set_home(const TopicIdPartition& log, LogDirectory& directory) {
  if (LogDirectory* before = std::exchange(homes_[log], &directory)) --before->log_count;
  ++directory.log_count;
}

Result<> LogDirectories::note_home(const TopicIdPartition& log) {
  const LogDirectory& home = *homes_.at(log);
  if (&home == &first()) return remove_note(log);
  if (!has_placement_directory_)
    TRY(create_directories(env_.disk, placement_directory, deadline()));
  has_placement_directory_ = true;

  const auto [note, is_new] = notes_.try_emplace(log, home.id);
  if (is_new) {
    TRY(env_.disk.open(path_of_note(log, home.id), OpenMode::create, deadline()));
  } else {
    const Eraser eraser{env_.disk, env_.trace, deadline()};
    TRY(eraser.replace(path_of_note(log, note->second), path_of_note(log, home.id),
                       EraseCause::own_file));
    note->second = home.id;
  }
  return env_.disk.sync_dir(placement_directory, deadline());
}

Result<> LogDirectories::forget(const TopicIdPartition& log) {
  TRY(remove_note(log));
  clear_home(log);
  return {};
}

void LogDirectories::clear_home(const TopicIdPartition& log) {
  if (const auto home = homes_.extract(log)) --home.mapped()->log_count;
}

Result<> LogDirectories::remove_note(const TopicIdPartition& log) {
  const auto note = notes_.find(log);
  if (note == notes_.end()) return {};
  const Eraser eraser{env_.disk, env_.trace, deadline()};
  const Result<> removed = eraser.remove(path_of_note(log, note->second), EraseCause::own_file);
  if (!removed && removed.error() != Errc::not_found) return removed.error();
  TRY(env_.disk.sync_dir(placement_directory, deadline()));
  notes_.erase(log);
  return {};
}

}  // namespace faultline
