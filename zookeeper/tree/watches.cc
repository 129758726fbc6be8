#include "zookeeper/tree/watches.h"

#include <algorithm>
#include <bit>

#include "base/sort.h"
#include "zookeeper/protocol/path.h"

namespace faultline::zookeeper {
namespace {

std::int64_t bytes_of_watch(std::string_view path) {
  constexpr std::size_t overhead_bytes = 256;  // The overhead covers a map entry and its vector.
  return static_cast<std::int64_t>(overhead_bytes + path.size());
}

constexpr std::array all_kinds{watch::data, watch::children, watch::persistent, watch::recursive};

std::size_t bit_of(WatchKinds kind) { return static_cast<std::size_t>(std::countr_zero(kind)); }

}  // namespace

WatchKinds kinds_of(WatcherType type) {
  switch (type) {
    case WatcherType::children: return watch::children;
    case WatcherType::data: return watch::data;
    case WatcherType::any:
      return watch::data | watch::children | watch::persistent | watch::recursive;
    case WatcherType::persistent: return watch::persistent;
    case WatcherType::recursive: return watch::recursive;
  }
  return 0;
}

WatchKinds watch_of(const Operation& read, ErrorCode error) {
  const bool waits_for_creation = read.code == OpCode::exists && error == ErrorCode::no_node;
  if (!read.watch || (error != ErrorCode::ok && !waits_for_creation)) return 0;
  return read.code == OpCode::exists || read.code == OpCode::get_data ? watch::data
                                                                      : watch::children;
}

std::optional<EventType> missed_event(Restored list, const Znode* node, Zxid last_zxid_seen) {
  if (list == Restored::exist)
    return node != nullptr ? std::optional(EventType::created) : std::nullopt;
  if (node == nullptr) return EventType::deleted;
  if (list == Restored::data && node->mzxid > last_zxid_seen) return EventType::data_changed;
  if (list == Restored::children && node->pzxid > last_zxid_seen)
    return EventType::children_changed;
  return std::nullopt;
}

Indexes changes_in(const std::vector<Indexes>& lists, const Indexes& chosen) {
  Indexes changes;
  for (const std::uint32_t list : chosen)
    changes.insert(changes.end(), lists[list].begin(), lists[list].end());
  if (chosen.size() == 1) return changes;
  sort_range(changes);
  changes.erase(std::unique(changes.begin(), changes.end()), changes.end());
  return changes;
}

bool WatchTable::add(Watcher watcher, std::string_view path, WatchKinds kind) {
  Paths& paths = paths_[bit_of(kind)];
  auto found = paths.lower_bound(path);
  const bool is_watched = found != paths.end() && found->first == path;
  if (is_watched && std::ranges::binary_search(found->second.watchers, watcher)) return true;

  const std::int64_t bytes = bytes_of_watch(path);
  const auto held = watchers_.find(watcher);
  // A watcher may hold at most as much memory as stays free for the others.
  if ((held == watchers_.end() ? 0 : held->second.bytes) + bytes > bytes_max_ - bytes_ - bytes)
    return false;

  if (!is_watched) found = paths.emplace_hint(found, path, Watched());
  std::vector<Watcher>& watchers = found->second.watchers;
  watchers.insert(std::ranges::lower_bound(watchers, watcher), watcher);
  Holdings& holdings = watchers_[watcher];
  holdings.bytes += bytes;
  ++holdings.count;
  bytes_ += bytes;
  ++size_;
  return true;
}

bool WatchTable::has(Watcher watcher, std::string_view path, WatchKinds kinds) const {
  return std::ranges::any_of(all_kinds, [&](WatchKinds kind) {
    const Paths& paths = paths_[bit_of(kind)];
    const auto found = (kind & kinds) != 0 ? paths.find(path) : paths.end();
    return found != paths.end() && std::ranges::binary_search(found->second.watchers, watcher);
  });
}

bool WatchTable::remove(Watcher watcher, std::string_view path, WatchKinds kinds) {
  bool had_one = false;
  for (const WatchKinds kind : all_kinds) {
    if (!has(watcher, path, kind & kinds)) continue;
    had_one = true;
    release(watchers_.find(watcher), path);
    Paths& paths = paths_[bit_of(kind)];
    const auto found = paths.find(path);
    std::erase(found->second.watchers, watcher);
    if (found->second.watchers.empty()) paths.erase(found);
  }
  return had_one;
}

/// Updates the accounting for one removed watch. `holder` is watchers_.end() if the watcher was
/// already removed.
void WatchTable::release(Watchers::iterator holder, std::string_view path) {
  const std::int64_t bytes = bytes_of_watch(path);
  bytes_ -= bytes;
  if (holder == watchers_.end()) {
    unswept_bytes_ -= bytes;
    return;
  }
  --size_;
  holder->second.bytes -= bytes;
  if (--holder->second.count == 0) watchers_.erase(holder);
}

void WatchTable::remove_all(Watcher watcher) {
  const auto holder = watchers_.extract(watcher);
  if (!holder) return;
  size_ -= holder.mapped().count;
  unswept_bytes_ += holder.mapped().bytes;
}

bool WatchTable::sweep() {
  constexpr std::size_t watches_per_step = 1000;
  // Start a new sweep only when the watches of removed watchers exceed 1/16 of the table.
  if (!sweep_from_ && unswept_bytes_ <= bytes_ / 16) return false;
  auto [bit, from] =
      std::exchange(sweep_from_, std::nullopt).value_or(std::pair<std::size_t, std::string>());

  for (std::size_t seen = 0; bit < paths_.size(); ++bit, from.clear()) {
    Paths& paths = paths_[bit];
    for (auto next = paths.lower_bound(from); next != paths.end();) {
      if (seen >= watches_per_step) {
        sweep_from_.emplace(bit, next->first);
        return true;
      }
      std::vector<Watcher>& watchers = next->second.watchers;
      seen += watchers.size();
      const std::size_t removed =
          std::erase_if(watchers, [this](Watcher watcher) { return !watchers_.contains(watcher); });
      for (std::size_t i = 0; i < removed; ++i) release(watchers_.end(), next->first);
      next = watchers.empty() ? paths.erase(next) : std::next(next);
    }
  }
  return false;
}

std::size_t WatchTable::path_count() const {
  std::size_t count = 0;
  for (const Paths& paths : paths_) count += paths.size();
  return count;
}

Firing WatchTable::fire(const std::vector<Change>& changes) {
  Firing firing;
  ++firings_;
  for (std::uint32_t index = 0; index < changes.size(); ++index) {
    const EventType type = changes[index].type;
    std::string_view path = changes[index].path;
    if (type == EventType::children_changed || type == EventType::deleted)
      fire_at(path, watch::children, index, firing);
    fire_at(path, watch::persistent, index, firing);
    if (type == EventType::children_changed) continue;

    fire_at(path, watch::data, index, firing);
    for (; !paths_[bit_of(watch::recursive)].empty(); path = parent_of(path)) {
      fire_at(path, watch::recursive, index, firing);
      if (path == root_path) break;
    }
  }
  return firing;
}

/// Fires the watches of one kind on `path`. Only a transaction's first matching change visits the
/// watchers. Later changes are appended to the same list.
void WatchTable::fire_at(std::string_view path, WatchKinds kind, std::uint32_t change,
                         Firing& firing) {
  Paths& paths = paths_[bit_of(kind)];
  const auto found = paths.find(path);
  if (found == paths.end()) return;

  InFiring& list = found->second.list;
  if (list.number == firings_) return firing.lists[list.index].push_back(change);
  list = {firings_, static_cast<std::uint32_t>(firing.lists.size())};
  firing.lists.push_back({change});

  const bool fires_once = kind == watch::data || kind == watch::children;
  for (const Watcher watcher : found->second.watchers) {
    const auto holder = watchers_.find(watcher);
    if (holder != watchers_.end()) {
      InFiring& receiver = holder->second.receiver;
      if (receiver.number != firings_) {
        receiver = {firings_, static_cast<std::uint32_t>(firing.receivers.size())};
        firing.receivers.push_back({.watcher = watcher});
      }
      firing.receivers[receiver.index].lists.push_back(list.index);
    }
    if (fires_once) release(holder, path);
  }
  if (fires_once) paths.erase(found);
}

}  // namespace faultline::zookeeper
