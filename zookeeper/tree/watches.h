// WatchTable: the watches of the connections of one server. They are not replicated: a client sets them again after a reconnect.
//
//   kind        fires when the znode is                            then
//   data        created, deleted or set                            it is gone
//   children    deleted, or gains or loses a child                 it is gone
//   persistent  any of these                                       it stays
//   recursive   created, deleted or set, or a znode below it is    it stays
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "zookeeper/tree/transaction.h"

namespace faultline::zookeeper {

/// A set of kinds of watches.
using WatchKinds = std::uint8_t;
namespace watch {
inline constexpr WatchKinds data = 1;
inline constexpr WatchKinds children = 2;
inline constexpr WatchKinds persistent = 4;
inline constexpr WatchKinds recursive = 8;
}  // namespace watch

/// 0 if there is no such type.
WatchKinds kinds_of(WatcherType type);

/// The kind of watch that a read leaves if it has this outcome; 0 if it leaves none.
WatchKinds watch_of(const Operation& read, ErrorCode error);

/// The lists of a WatchSet whose watches fire once.
enum class Restored : std::uint8_t { data, exist, children };

/// The event that a restored watch has missed, if there is one. `node`: the znode now, or nullptr.
std::optional<EventType> missed_event(Restored list, const Znode* node, Zxid last_zxid_seen);

class WatchTable {
 public:
  using Watcher = std::uint64_t;

  explicit WatchTable(std::int64_t bytes_max) : bytes_max_(bytes_max) {}

  /// Returns: false if the watcher would hold more memory than it leaves free for all others.
  bool add(Watcher watcher, std::string_view path, WatchKinds kind);
  bool has(Watcher watcher, std::string_view path, WatchKinds kinds) const;
  /// Returns: whether it had one of these kinds.
  bool remove(Watcher watcher, std::string_view path, WatchKinds kinds);
  void remove_all(Watcher watcher);

  /// Returns: the watchers that get an event, each once.
  std::vector<Watcher> fire(const Change& change);

  std::size_t watcher_count() const { return watchers_.size(); }
  std::size_t path_count() const { return paths_.size(); }
  /// Of pairs of watcher and path.
  std::size_t size() const { return size_; }

 private:
  using Paths = std::map<std::string, std::map<Watcher, WatchKinds>, std::less<>>;
  struct Holdings {
    std::set<std::string_view> paths;  // keys of `paths_`
    std::int64_t bytes = 0;
  };

  void find_watchers(std::string_view path, WatchKinds kinds, std::vector<Watcher>& found) const;

  const std::int64_t bytes_max_;
  Paths paths_;
  std::map<Watcher, Holdings> watchers_;
  std::int64_t bytes_ = 0;
  std::size_t size_ = 0;
  std::size_t recursive_count_ = 0;
};

}  // namespace faultline::zookeeper
