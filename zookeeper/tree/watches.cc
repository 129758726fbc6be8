#include "zookeeper/tree/watches.h"

#include <algorithm>

#include "zookeeper/protocol/path.h"

namespace faultline::zookeeper {
namespace {

std::int64_t bytes_of_watch(std::string_view path) {
  constexpr std::size_t overhead_bytes = 256;  // an entry in each of three maps
  return static_cast<std::int64_t>(overhead_bytes + path.size());
}

WatchKinds one_shot_kinds(EventType type) {
  if (type == EventType::deleted) return watch::data | watch::children;
  return type == EventType::children_changed ? watch::children : watch::data;
}

}  // namespace

WatchKinds kinds_of(WatcherType type) {
  switch (type) {
    case WatcherType::children: return watch::children;
    case WatcherType::data: return watch::data;
    case WatcherType::any: return watch::data | watch::children | watch::persistent | watch::recursive;
    case WatcherType::persistent: return watch::persistent;
    case WatcherType::recursive: return watch::recursive;
  }
  return 0;
}

WatchKinds watch_of(const Operation& read, ErrorCode error) {
  const bool waits_for_creation = read.code == OpCode::exists && error == ErrorCode::no_node;
  if (!read.watch || (error != ErrorCode::ok && !waits_for_creation)) return 0;
  return read.code == OpCode::exists || read.code == OpCode::get_data ? watch::data : watch::children;
}

std::optional<EventType> missed_event(Restored list, const Znode* node, Zxid last_zxid_seen) {
  if (list == Restored::exist) return node != nullptr ? std::optional(EventType::created) : std::nullopt;
  if (node == nullptr) return EventType::deleted;
  if (list == Restored::data && node->mzxid > last_zxid_seen) return EventType::data_changed;
  if (list == Restored::children && node->pzxid > last_zxid_seen) return EventType::children_changed;
  return std::nullopt;
}

bool WatchTable::add(Watcher watcher, std::string_view path, WatchKinds kind) {
  auto place = paths_.find(path);
  if (place == paths_.end() || !place->second.contains(watcher)) {
    const std::int64_t bytes = bytes_of_watch(path);
    const auto held = watchers_.find(watcher);
    if ((held == watchers_.end() ? 0 : held->second.bytes) + bytes > bytes_max_ - bytes_ - bytes) return false;
    if (place == paths_.end()) place = paths_.try_emplace(std::string(path)).first;
    Holdings& holdings = watchers_[watcher];
    holdings.paths.insert(place->first);
    holdings.bytes += bytes;
    bytes_ += bytes;
    ++size_;
  }
  WatchKinds& kinds = place->second[watcher];
  if ((kind & ~kinds & watch::recursive) != 0) ++recursive_count_;
  kinds |= kind;
  return true;
}

bool WatchTable::has(Watcher watcher, std::string_view path, WatchKinds kinds) const {
  const auto place = paths_.find(path);
  return place != paths_.end() && place->second.contains(watcher) && (place->second.at(watcher) & kinds) != 0;
}

bool WatchTable::remove(Watcher watcher, std::string_view path, WatchKinds kinds) {
  if (!has(watcher, path, kinds)) return false;
  const auto place = paths_.find(path);
  WatchKinds& left = place->second.at(watcher);
  if ((left & kinds & watch::recursive) != 0) --recursive_count_;
  left &= static_cast<WatchKinds>(~kinds);
  if (left != 0) return true;
  Holdings& holdings = watchers_.at(watcher);
  holdings.bytes -= bytes_of_watch(path);
  bytes_ -= bytes_of_watch(path);
  --size_;
  holdings.paths.erase(path);
  if (holdings.paths.empty()) watchers_.erase(watcher);
  place->second.erase(watcher);
  if (place->second.empty()) paths_.erase(place);
  return true;
}

void WatchTable::remove_all(Watcher watcher) {
  while (watchers_.contains(watcher)) remove(watcher, *watchers_.at(watcher).paths.begin(), kinds_of(WatcherType::any));
}

void WatchTable::find_watchers(std::string_view path, WatchKinds kinds, std::vector<Watcher>& found) const {
  const auto place = paths_.find(path);
  if (place == paths_.end()) return;
  for (const auto& [watcher, held] : place->second) {
    if ((held & kinds) != 0) found.push_back(watcher);
  }
}

std::vector<WatchTable::Watcher> WatchTable::fire(const Change& change) {
  const WatchKinds one_shot = one_shot_kinds(change.type);
  std::vector<Watcher> found;
  find_watchers(change.path, one_shot | watch::persistent, found);
  for (const Watcher watcher : found) remove(watcher, change.path, one_shot);
  if (recursive_count_ == 0 || change.type == EventType::children_changed) return found;
  for (std::string_view path = change.path;; path = parent_of(path)) {
    find_watchers(path, watch::recursive, found);
    if (path == root_path) break;
  }
  std::ranges::sort(found);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

}  // namespace faultline::zookeeper
