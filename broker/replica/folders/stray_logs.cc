#include "broker/replica/folders/stray_logs.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/replica/folders/log_folders.h"
#include "runtime/stray.h"

namespace faultline {
namespace {

// Clients can ask for the strays, so they must not decide how often the disk is read.
constexpr Duration stray_check_pause = 1s;

}  // namespace

Result<> StrayLogs::add(LogDirectory& home, const std::string& path, std::string_view why) {
  const Result<LogFolder> folder = LogFolder::read(*home.disk, {env_.clock, disk_timeout_}, path);
  const std::uint64_t bytes = TRY(bytes_below(*home.disk, path, deadline()));
  forget(home, path);
  strays_.push_back({&home, path, bytes, folder ? folder->topic_id : std::nullopt});
  warn_of_stray(env_.trace, home.path.empty() ? path : home.path + "/" + path, bytes, why);
  return {};
}

Result<> StrayLogs::set_aside(LogDirectory& home, const std::string& path, std::string_view why) {
  const Result<std::string> stray = rename_to_stray(*home.disk, path, deadline());
  if (stray) {
    forget(home, path);
    return add(home, *stray, why);
  }
  if (stray.error() != Errc::not_found) {
    TRY(add(home, path,
            std::string(why) + "; it could not be renamed (" + to_string(stray.error()) +
                "), so `faultline stray` does not know it: move or remove it yourself"));
  }
  return stray.error();
}

std::optional<StrayLog> StrayLogs::find(const TopicPartition& name, const Uuid& topic_id) const {
  std::optional<StrayLog> largest;
  for (const StrayLog& stray : strays_) {
    if (stray.topic_id != topic_id || stray.home->failure) continue;
    const std::string folder = to_string(name);
    if (stray.path != folder && former_name_of_stray(stray.path) != name_in_stray(folder)) continue;
    if (!largest || stray.bytes > largest->bytes) largest = stray;
  }
  return largest;
}

std::set<TopicIdPartition> StrayLogs::partitions() const {
  std::set<TopicIdPartition> ids;
  for (const StrayLog& stray : strays_) {
    const auto name = parse_partition_directory(former_name_of_stray(stray.path).value_or(""));
    if (name && stray.topic_id) ids.insert({*stray.topic_id, name->partition});
  }
  return ids;
}

void StrayLogs::note_renamed(const LogDirectory& home, const std::string& from,
                             const std::string& to) {
  for (StrayLog& stray : strays_) {
    if (stray.home == &home && stray.path == from) stray.path = to;
  }
}

void StrayLogs::forget(const LogDirectory& home, const std::string& path) {
  std::erase_if(strays_,
                [&](const StrayLog& one) { return one.home == &home && one.path == path; });
}

std::vector<StrayLog> StrayLogs::current() {
  if (env_.clock.now() < next_check_) return strays_;
  next_check_ = after(env_.clock.now(), stray_check_pause);

  // Each parent is listed once, because a restore can leave thousands of strays in one directory.
  std::map<std::pair<std::string, std::string>, Result<std::vector<DirectoryEntry>>> parents;
  for (const StrayLog& stray : std::vector(strays_)) {
    if (stray.home->failure) continue;
    const std::string parent(parent_path(stray.path));
    const auto [known, is_new] = parents.try_emplace({stray.home->path, parent});
    Result<std::vector<DirectoryEntry>>& entries = known->second;
    if (is_new)
      entries = stray.home->disk->list(parent, after(env_.clock.now(), stray_check_pause));

    const std::string name = stray.path.substr(stray.path.rfind('/') + 1);
    const bool is_gone =
        entries ? !std::ranges::binary_search(*entries, name, {}, &DirectoryEntry::name)
                : entries.error() == Errc::not_found;
    if (is_gone) forget(*stray.home, stray.path);
  }
  return strays_;
}

}  // namespace faultline
