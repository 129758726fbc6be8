// The inventory is the broker's evidence that a log was deleted or moved away while it was down.
//
// That the metadata do not assign a log to this broker proves nothing: they may come from a backup
// that is older than the log. So the broker records which logs it was assigned, and an entry of the
// quorum's log by which all those assignments had been made. If later metadata contain that entry
// and lack an assignment, then a committed record has removed it. This also holds for a broker that
// catches up from a snapshot, which has no trace of a deleted topic.
//
// The evidence is not kept in the log's own folder, where it would also condemn a copy that an
// operator puts back.
//
// A save replaces one of two files: a small one with the latest changes, or, once those are many,
// the whole inventory. The whole counts only together with its changes. Format:
// docs/internals/formats/partition.md.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/topic_partition.h"
#include "quorum/raft/history.h"
#include "runtime/env.h"
#include "runtime/erase.h"
#include "runtime/sync.h"

namespace faultline {

inline constexpr std::string_view inventory_file = "log-inventory";
inline constexpr std::string_view inventory_changes_file = "log-inventory-changes";

/// The content of either file.
struct Inventory {
  /// A log whose removal was ordered while its data directory was offline.
  struct Removal {
    std::string topic;
    EraseCause cause = EraseCause::topic_deleted;

    bool operator==(const Removal&) const = default;
  };

  Uuid owner;  // The id of the data directory that the file was written for.
  /// Counts the whole inventories. The changes have the generation that they continue. A whole
  /// inventory of generation 0 needs no file of changes.
  std::int64_t generation = 0;
  /// Invariant: in the history of this entry, each of `logs` was assigned at or before the entry.
  raft::EntryId position;
  std::map<TopicIdPartition, std::string> logs;                   // The value is the topic's name.
  std::map<std::pair<TopicIdPartition, Uuid>, Removal> removals;  // The key has the directory's id.
  std::set<TopicIdPartition> dropped;  // The logs that the changes remove from the whole.

  bool operator==(const Inventory&) const = default;

  Slice encode() const;
  /// Errors: corrupt.
  static Result<Inventory> decode(Bytes bytes);
};

class LogInventory {
 public:
  LogInventory(Env& env, Duration disk_timeout)
      : env_(env), disk_timeout_(disk_timeout), tasks_(env.tasks) {}

  void set_owner(const Uuid& directory) { content_.owner = directory; }
  /// Reads the files. If one is missing, damaged or of another owner, nothing is listed.
  /// Suspends. Errors: as the disk.
  Result<> load();
  const Inventory& content() const { return content_; }
  /// Returns the name under which any partition of the topic is listed, or nullptr.
  const std::string* name_of(const Uuid& topic_id) const;
  /// Returns whether the log is listed under this name.
  bool lists(const TopicIdPartition& log, std::string_view topic) const;

  // These functions do not suspend, and change only the memory.

  /// Moves on to metadata that end at `applied`. Forgets all logs if these metadata are not known
  /// to continue those of the inventory. Call it before add(). Requires: the metadata contain this
  /// process's registration, so they are not merely behind.
  void follow(const raft::Lineage& lineage, const raft::Position& applied);
  /// Lists a log that the metadata of the last follow() assign to this broker.
  void add(const TopicIdPartition& log, const std::string& topic);
  void remove(const TopicIdPartition& log);
  /// Remembers to erase a listed log when the data directory with this id is back.
  void add_removal(const TopicIdPartition& log, const Uuid& directory, EraseCause cause);
  void forget_removal(const std::pair<TopicIdPartition, Uuid>& removal);

  /// Makes all earlier changes durable. Concurrent callers share one write. Suspends. Errors: as
  /// replace_file().
  Result<> save();
  /// Does the same in the background, and retries until it succeeds.
  void save_soon();

 private:
  Result<Inventory> read(std::string_view file);
  Result<> save_whole();
  Result<> save_changes();

  // These members never change.
  Env& env_;
  const Duration disk_timeout_;
  // These members are stored on disk.
  Inventory content_;
  // These members change, and exist only in memory.
  std::uint64_t changes_ = 0;
  std::uint64_t changes_saved_ = 0;
  /// The logs that were added or removed since the whole inventory was saved.
  std::set<TopicIdPartition> changed_logs_;
  bool has_changes_file_ = false;  // Whether the disk has one that suits the whole inventory.
  bool must_save_whole_ = true;
  raft::Term saved_term_;
  bool has_followed_ = false;
  bool saves_in_background_ = false;
  Mutex saving_;
  TaskGroup tasks_;  // This member is declared last, because its fiber uses all other members.
};

}  // namespace faultline
