// Names: the directory tree, as the kernel caches it and as the disk holds it.
//
// Each name change (create, remove, rename) is atomic and touches one or two names. Changes that
// touch the same name reach the disk in order. Other changes reach the disk in any order or never,
// until sync_dir() is called on a directory that they touch. So any subset of the changes may
// survive a power loss, but a change survives only together with all earlier changes to the same
// name. A rename is a single change, so its target always refers to either the old file or the new
// file.
//
// With a journal, all changes reach the disk in order, so a power loss keeps all changes up to some
// moment.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "runtime/disk.h"
#include "sim/disk/choices.h"
#include "sim/disk/page_cache.h"

namespace faultline::sim {

/// A file or a directory. Names in the cache, names on the disk and open handles keep an inode
/// alive.
struct Inode {
  Inode(std::uint64_t inode_id, bool directory, std::string first_path, std::uint64_t& used)
      : id(inode_id), is_directory(directory), path(std::move(first_path)), cache(used) {}

  using Entries = std::map<std::string, std::shared_ptr<Inode>, std::less<>>;

  const std::uint64_t id;
  const bool is_directory;
  std::string path;  // The most recent path, which is used in reports.
  PageCache cache;   // A file's content.
  Entries entries;   // A directory's entries, as the kernel sees them.
  Entries durable;   // A directory's entries on the disk.
  /// The time of a file's oldest change that the kernel has not written back yet.
  Time dirty_since = no_deadline;
  std::uint64_t failed_syncs = 0;
  /// Whether the file was written while the disk was full. If so, the next sync will fail.
  bool overcommitted = false;
  // See FileState.
  bool is_damaged = false;
  std::vector<std::uint64_t> flipped_bytes;
  bool has_new_fault = false;  // See CachedFile::take_fault().
};

class Names {
 public:
  explicit Names(std::uint64_t& used)
      : used_(used), root_(std::make_shared<Inode>(0, true, "", used)) {}

  /// Errors: not_found, not_a_directory (an intermediate path component is a file).
  Result<std::shared_ptr<Inode>> find(std::string_view path) const;
  /// Follows `path` through the cached or the durable entries. Returns nullptr if it ends early.
  const Inode* look_up(std::string_view path, Inode::Entries Inode::* entries) const;
  Result<std::shared_ptr<Inode>> create(std::string_view path, bool directory);
  Result<> rename(std::string_view from, std::string_view to);
  Result<> link(std::string_view from, std::string_view to);
  Result<> link(const std::shared_ptr<Inode>& file, std::string_view to);
  std::shared_ptr<Inode> create_unnamed() {
    return std::make_shared<Inode>(next_inode_++, false, "", used_);
  }
  Result<> remove(std::string_view path, bool directory);

  /// Returns the number of the newest change.
  std::uint64_t version() const { return version_; }
  bool has_pending_changes() const { return !pending_.empty(); }
  /// Makes durable all changes to `directory` up to `version`, along with the earlier changes that
  /// they depend on.
  void settle(const Inode& directory, std::uint64_t version);
  /// Makes every change durable.
  void settle_all();
  /// Returns whether settle() would make a new name durable.
  bool adds_to(const Inode& directory, std::uint64_t version) const;
  /// Decides which names survive, and then calls `visit(inode)` for each surviving file, to decide
  /// what is left of its content.
  /// Returns: how many changes of names were lost.
  template <class Visit>
  std::size_t power_loss(Choices& choices, bool has_journal, Visit&& visit);
  /// Every file that has a name.
  std::vector<std::shared_ptr<Inode>> files() const;

 private:
  struct Edit {
    std::shared_ptr<Inode> directory;
    std::string name;
    std::shared_ptr<Inode> becomes;  // A null pointer means that the edit removes the name.
  };
  struct Change {
    std::uint64_t version;
    std::vector<Edit> edits;

    bool touches_names_of(const Change& other) const;
  };

  struct Location {
    std::shared_ptr<Inode> directory;
    std::string name;
  };
  Result<Location> location_of(std::string_view path) const;
  void change(std::vector<Edit> edits);
  static void make_durable(const Change& change);
  static std::shared_ptr<Inode> removed_by(const Change& change);
  std::size_t decide(Choices& choices);
  std::size_t decide_in_order(Choices& choices);
  static void collect(const std::shared_ptr<Inode>& directory,
                      std::vector<std::shared_ptr<Inode>>& files);
  void restore(const std::shared_ptr<Inode>& directory);

  std::uint64_t& used_;
  std::uint64_t version_ = 0;
  std::uint64_t next_inode_ = 1;
  std::shared_ptr<Inode> root_;
  std::vector<Change> pending_;  // The changes that are not durable, oldest first.
};

template <class Visit>
std::size_t Names::power_loss(Choices& choices, bool has_journal, Visit&& visit) {
  const std::size_t lost = has_journal ? decide_in_order(choices) : decide(choices);
  restore(root_);
  for (const std::shared_ptr<Inode>& file : files()) visit(*file);
  return lost;
}

}  // namespace faultline::sim
