// WatchTable holds the watches of one server's connections. Watches are not replicated, so a client
// sets them again after it reconnects.
//
//   kind        fires when the znode is                            then
//   data        created, deleted or set                            it is gone
//   children    deleted, or gains or loses a child                 it is gone
//   persistent  any of these                                       it stays
//   recursive   created, deleted or set, or a znode below it is    it stays
//
// One transaction may cause millions of events, so fire() returns only shared lists of changes and
// their receivers. One connection may hold a million watches, so the watches of a closed connection
// are removed later, in steps.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "zookeeper/tree/transaction.h"

namespace faultline::zookeeper {

/// A bit mask of watch kinds.
using WatchKinds = std::uint8_t;
namespace watch {
inline constexpr WatchKinds data = 1;
inline constexpr WatchKinds children = 2;
inline constexpr WatchKinds persistent = 4;
inline constexpr WatchKinds recursive = 8;
}  // namespace watch

/// Returns the kinds of watches that `type` selects, or 0 if the type is unknown.
WatchKinds kinds_of(WatcherType type);

/// Returns the kind of watch that `read` sets when it ends with `error`, or 0 if it sets none.
WatchKinds watch_of(const Operation& read, ErrorCode error);

/// Identifies one of the lists of one-shot watches in a WatchSet.
enum class Restored : std::uint8_t { data, exist, children };

/// Returns the event that a restored watch has missed, if any. `node` is the current znode, or
/// nullptr if it does not exist.
std::optional<EventType> missed_event(Restored list, const Znode* node, Zxid last_zxid_seen);

using Watcher = std::uint64_t;
using Indexes = std::vector<std::uint32_t>;

/// The watches that one transaction has fired. All watchers of a path share a list.
struct Firing {
  struct Receiver {
    Watcher watcher = 0;
    Indexes lists{};
  };

  std::vector<Indexes> lists{};  // Each list holds indexes of changes.
  std::vector<Receiver> receivers{};
};

/// Returns the changes of the lists that `chosen` selects, in order and without duplicates.
Indexes changes_in(const std::vector<Indexes>& lists, const Indexes& chosen);

class WatchTable {
 public:
  explicit WatchTable(std::int64_t bytes_max) : bytes_max_(bytes_max) {}

  /// Returns false if the watcher would hold more memory than it leaves free for all other
  /// watchers. Requires: `kind` has exactly one bit set.
  bool add(Watcher watcher, std::string_view path, WatchKinds kind);
  bool has(Watcher watcher, std::string_view path, WatchKinds kinds) const;
  /// Returns: whether the watcher had a watch of one of these kinds.
  bool remove(Watcher watcher, std::string_view path, WatchKinds kinds);
  /// Disables all watches of the watcher; sweep() frees their memory later. The watcher must not
  /// add another watch.
  void remove_all(Watcher watcher);
  /// Frees some disabled watches in a short step, if they make up a sixteenth of the table.
  /// Returns: whether another step is due.
  bool sweep();

  Firing fire(const std::vector<Change>& changes);

  std::size_t watcher_count() const { return watchers_.size(); }
  /// Returns the number of watched paths. A path counts once per kind of watch, and disabled
  /// watches count until they are swept.
  std::size_t path_count() const;
  std::size_t size() const { return size_; }

 private:
  /// With this order, looking up each ancestor of a long path compares few bytes.
  struct ShortestFirst {
    using is_transparent = void;
    bool operator()(std::string_view a, std::string_view b) const {
      return a.size() != b.size() ? a.size() < b.size() : a < b;
    }
  };
  /// An index into a Firing. It is valid only for the Firing whose sequence number is `number`.
  struct InFiring {
    std::uint64_t number = 0;
    std::uint32_t index = 0;
  };
  struct Watched {
    std::vector<Watcher> watchers;  // sorted
    InFiring list;
  };
  using Paths = std::map<std::string, Watched, ShortestFirst>;
  struct Holdings {
    std::int64_t bytes = 0;
    std::size_t count = 0;
    InFiring receiver;
  };
  using Watchers = std::map<Watcher, Holdings>;

  void fire_at(std::string_view path, WatchKinds kind, std::uint32_t change, Firing& firing);
  void release(Watchers::iterator holder, std::string_view path);

  const std::int64_t bytes_max_;
  std::array<Paths, 4> paths_;  // The array index is the bit number of the watch kind.
  Watchers watchers_;
  std::int64_t bytes_ = 0;
  std::int64_t unswept_bytes_ = 0;  // The part of bytes_ that sweep() has not freed yet.
  std::size_t size_ = 0;
  std::uint64_t firings_ = 0;
  /// The position at which sweep() continues: the bit number of a watch kind, and a path.
  std::optional<std::pair<std::size_t, std::string>> sweep_from_;
};

}  // namespace faultline::zookeeper
