// Lets a power loss undo changes of names outside the data directory.
//
// As on ext4, the changes reach the disk in order, and any sync makes them durable. The kernel
// makes each change at once. After a power loss, the next start undoes the lost ones, newest first.
// New directories, symbolic links, sockets and named pipes are never lost.
#include <sys/sendfile.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <map>

#include "sim/process/files/file_copy.h"
#include "sim/process/files/outside_files.h"

namespace faultline::sim::process {
namespace {

// A removed file costs a descriptor and its memory. Beyond these limits, the oldest change counts
// as written back.
constexpr std::size_t name_changes_max = 1024;
constexpr std::uint64_t removed_bytes_max = 64 << 20;

bool can_come_back(mode_t mode) { return S_ISREG(mode) || S_ISDIR(mode); }

std::string absolute_path_of(const FileName& name) {
  const std::string directory = name.directory.path();
  return (directory == "/" ? "" : directory) + "/" + name.name;
}

// Linux empties that directory at each boot, so no old name returns to it.
bool is_shared_memory(const FileName& name) {
  return absolute_path_of(name).starts_with(std::string(shared_directory) + "/");
}

bool copy_removed(const NameChange& change, const Descriptor& to) {
  if (change.content) return static_cast<bool>(load_whole(to, *change.content->cached));
  const Descriptor from = reopen(change.removed, O_RDONLY);
  ssize_t count = 1;
  while (count > 0) count = ::sendfile(to.number(), from.number(), nullptr, removed_bytes_max);
  return count == 0;
}

// The kernel cannot link a file that has lost its last name, so such a file is made anew.
bool bring_back(const NameChange& change, const FileName& name) {
  const struct stat old = change.removed.status();
  const int directory = name.directory.number();
  if (S_ISDIR(old.st_mode)) {
    if (::mkdirat(directory, name.name.c_str(), 0700) != 0) return false;
  } else {
    if (old.st_nlink > 0 && ::linkat(AT_FDCWD, change.removed.link().c_str(), directory,
                                     name.name.c_str(), AT_SYMLINK_FOLLOW) == 0)
      return true;
    const Descriptor made(
        ::openat(directory, name.name.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (!made) return false;
    if (!copy_removed(change, made)) {
      ::unlinkat(directory, name.name.c_str(), 0);
      return false;
    }
  }

  const Descriptor made = name.open();
  set_times(made, old);
  ::chmod(made.link().c_str(), old.st_mode & 07777);
  std::ignore = ::chown(made.link().c_str(), old.st_uid, old.st_gid);
  return true;
}

bool undo_names(const NameChange& change, const FileName& name, const FileName& old_name) {
  const auto move_back = [&](unsigned flags) {
    return ::renameat2(name.directory.number(), name.name.c_str(), old_name.directory.number(),
                       old_name.name.c_str(), flags) == 0;
  };
  switch (change.kind) {
    case NameChange::Kind::create:
      return ::unlinkat(name.directory.number(), name.name.c_str(), 0) == 0 || errno == ENOENT;
    case NameChange::Kind::remove: return bring_back(change, name);
    case NameChange::Kind::rename:
      return move_back(RENAME_NOREPLACE) && (!change.removed || bring_back(change, name));
    case NameChange::Kind::exchange: return move_back(RENAME_EXCHANGE);
  }
  return false;
}

}  // namespace

void OutsideFiles::after_create(const FileName& name) {
  OutsideFile* followed = disk_ != nullptr ? follow(name.open()) : nullptr;
  if (followed == nullptr) return;
  followed->must_exist = false;
  followed->creation = record({.kind = NameChange::Kind::create, .path = absolute_path_of(name)});
}

void OutsideFiles::after_link(const FileName& name) {
  if (is_outside(name.directory) && S_ISREG(name.status().st_mode))
    record({.kind = NameChange::Kind::create, .path = absolute_path_of(name)});
}

Descriptor OutsideFiles::hold(const FileName& name) const {
  return is_outside(name.directory) ? name.open() : Descriptor();
}

void OutsideFiles::after_remove(const FileName& name, Descriptor removed) {
  if (!removed || !can_come_back(removed.status().st_mode) || is_shared_memory(name)) return;
  record({.kind = NameChange::Kind::remove,
          .path = absolute_path_of(name),
          .removed = std::move(removed)});
}

void OutsideFiles::after_rename(const FileName& from, const FileName& to, unsigned flags,
                                Descriptor removed) {
  if (!is_outside(to.directory) || is_shared_memory(to)) return;
  const bool is_exchange = (flags & RENAME_EXCHANGE) != 0;
  // A rename between two names of one file changes nothing.
  if (!is_exchange && from.status().st_nlink > 0) return;

  const bool can_undo = is_exchange || !removed || can_come_back(removed.status().st_mode);
  record({.kind = is_exchange ? NameChange::Kind::exchange : NameChange::Kind::rename,
          .path = absolute_path_of(to),
          .old_path = absolute_path_of(from),
          .removed = is_exchange ? Descriptor() : std::move(removed)});
  if (!can_undo) settle_names();
}

std::uint64_t OutsideFiles::record(NameChange change) {
  StoredFiles& stored = container_.stored;
  NameJournal& journal = stored.outside_names;
  if (!journal.file) {
    journal.file = disk_->make_outside();
    std::ignore = journal.file->link("names");
  }
  const std::uint64_t number = change.number = journal.file->size() + 1;
  journal.file->resize(number, Duration{});

  if (const struct stat old = change.removed.status(); S_ISREG(old.st_mode) && old.st_nlink == 0) {
    collect(change.removed, Duration{});
    if (auto followed = stored.outside.extract({old.st_dev, old.st_ino}))
      change.content = std::move(followed.mapped());
    change.removed_bytes = static_cast<std::uint64_t>(old.st_size);
  }
  journal.removed_bytes += change.removed_bytes;
  journal.changes.push_back(std::move(change));
  while (journal.changes.size() > name_changes_max || journal.removed_bytes > removed_bytes_max)
    settle_names(journal.changes.front().number);
  return number;
}

void OutsideFiles::settle_names(std::uint64_t last) {
  NameJournal& journal = container_.stored.outside_names;
  while (!journal.changes.empty() && journal.changes.front().number <= last) {
    journal.removed_bytes -= journal.changes.front().removed_bytes;
    journal.changes.pop_front();
  }
  if (journal.file && journal.changes.empty()) journal.file->settle(0, UINT64_MAX);
}

bool OutsideFiles::undo(const NameChange& change) {
  const FileName name = find_name(container_, change.path);
  const FileName old_name =
      change.old_path.empty() ? FileName{} : find_name(container_, change.old_path);
  const struct stat directory = name.directory.status();
  const struct stat old_directory = old_name.directory.status();
  const bool is_undone = undo_names(change, name, old_name);
  set_times(name.directory, directory);
  set_times(old_name.directory, old_directory);
  return is_undone;
}

void OutsideFiles::restore_names() {
  StoredFiles& stored = container_.stored;
  NameJournal& journal = stored.outside_names;
  if (!journal.file || !journal.file->take_fault()) return;

  // A file of which something is left has been created, and so all earlier changes have been made.
  std::uint64_t durable = journal.file->size();
  const auto include = [&](OutsideFile& file) {
    const std::uint64_t creation = std::exchange(file.creation, 0);
    if (file.cached->size() > 0) durable = std::max(durable, creation);
  };
  for (auto& [key, file] : stored.outside) include(file);
  for (NameChange& change : journal.changes) {
    if (change.content) include(*change.content);
  }
  settle_names(durable);

  std::map<std::string, ino_t> before;
  for (const NameChange& change : journal.changes) {
    for (const std::string& path : {change.path, change.old_path}) {
      if (!path.empty()) before[path] = find_name(container_, path).status().st_ino;
    }
  }
  // An undo fails if something that is never lost has taken the name. The change is then durable.
  auto lost = journal.changes.rbegin();
  while (lost != journal.changes.rend() && undo(*lost)) ++lost;
  settle_names();

  for (const auto& [path, inode] : before) {
    const ino_t now = find_name(container_, path).status().st_ino;
    if (now == inode) continue;
    const char* const loss = inode == 0 ? "was there again" : "was an earlier file";
    note_loss(path, now == 0 ? "was gone" : loss);
  }
}

}  // namespace faultline::sim::process
