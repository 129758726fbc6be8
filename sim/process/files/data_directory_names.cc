// The calls that change names in the data directory. Symbolic links, sockets and named pipes exist
// only in the kernel's copy.
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "sim/process/files/data_directory.h"

namespace faultline::sim::process {
namespace {

bool is_on_disk(mode_t mode) { return S_ISREG(mode) || S_ISDIR(mode); }

bool has_entries(const FileName& name) {
  std::error_code ignored;
  return S_ISDIR(name.status().st_mode) &&
         !std::filesystem::is_empty(name.directory.link() + "/" + name.name, ignored);
}

}  // namespace

std::optional<std::string> DataDirectory::path_of(const FileName& name) const {
  const std::optional<std::string> directory = path_of(name.directory);
  return directory ? std::optional(path_below(*directory, name.name)) : std::nullopt;
}

long DataDirectory::create(Thread& thread, const FileName& name, mode_t type) {
  const std::optional<std::string> path = path_of(name);
  const bool is_new = path && is_on_disk(type) && name.suits(type) && name.status().st_nlink == 0;
  if (!is_new || !may_write(thread, name.directory)) return thread.tracee.carry_out();
  container_.unfinished_change = {.paths = {*path}};
  if (S_ISDIR(type))
    return after_change(thread, env_.disk.create_directory(*path, no_deadline), *path, true);

  // If the file was created despite an error, the next attempt finds an empty file.
  const Result<std::unique_ptr<File>> made = env_.disk.open(*path, OpenMode::create, no_deadline);
  return !made && is_disk_fault(made.error()) ? fail_change(made.error(), *path)
                                              : finish_change(thread);
}

long DataDirectory::link(Thread& thread, const FileName& from, const FileName& to) {
  const std::optional<std::string> source = path_of(from);
  const std::optional<std::string> target = path_of(to);
  if (!target || to.status().st_nlink > 0 || !may_write(thread, to.directory))
    return thread.tracee.carry_out();

  if (!source || from.ends_with_slash || to.ends_with_slash) return thread.tracee.carry_out();
  if (S_ISLNK(from.status().st_mode)) return -EPERM;
  container_.unfinished_change = {.paths = {*target}};
  return after_change(thread, env_.disk.link(*source, *target, no_deadline), *target, true);
}

// The kernel goes first, because it has many reasons to refuse such a link.
long DataDirectory::link(Thread& thread, const Descriptor& file, const FileName& to) {
  const std::optional<std::string> target = path_of(to);
  const std::optional<std::string> source = path_of(file);
  if (!target || (!source && !is_unnamed(file))) return thread.tracee.carry_out();
  FollowedFile* unnamed = source ? nullptr : follow(file);
  if (!source && unnamed == nullptr) return -EMFILE;
  if (const long error = thread.tracee.carry_out()) return error;

  container_.unfinished_change = {.paths = {*target}};
  if (unnamed != nullptr) collect(*unnamed, 0, UINT64_MAX);
  const Result<> linked =
      source ? env_.disk.link(*source, *target, no_deadline) : unnamed->cached->link(*target);
  if (!linked) {
    ::unlinkat(to.directory.number(), to.name.c_str(), 0);
    return fail_change(linked.error(), *target);
  }

  container_.unfinished_change = {};
  met_.settle_name(*target);
  if (unnamed == nullptr) return 0;
  unnamed->is_unnamed = false;
  unnamed->path = *target;
  followed_.remove_if(
      [&](const FollowedFile& one) { return &one == unnamed && one.mapped.empty(); });
  return 0;
}

long DataDirectory::remove(Thread& thread, const FileName& name, bool is_directory) {
  const std::optional<std::string> path = path_of(name);
  const bool is_removable = path && is_on_disk(name.status().st_mode) &&
                            name.suits(name.status().st_mode) && !has_entries(name);
  if (!is_removable || !may_write(thread, name.directory)) return thread.tracee.carry_out();

  // A power loss may bring the name back.
  const struct stat status = name.status();
  collect(status);
  container_.unfinished_change = {.paths = {*path}};
  const Result<> removed = is_directory ? env_.disk.remove_directory(*path, no_deadline)
                                        : env_.disk.remove(*path, no_deadline);
  const long result = after_change(thread, removed, *path, false);
  forget_removed(status);
  return result;
}

long DataDirectory::rename(Thread& thread, const FileName& from, const FileName& to,
                           unsigned flags) {
  const std::optional<std::string> source = path_of(from);
  const std::optional<std::string> target = path_of(to);
  // As on ext4, a file that replaces another one is written back first.
  if (!target && device_ && S_ISREG(to.status().st_mode)) outside_.write_back(from.open());
  if (!source || !target || *source == *target || from.status().st_nlink == 0)
    return thread.tracee.carry_out();
  if (!from.suits(from.status().st_mode) || !to.suits(from.status().st_mode)) return -ENOTDIR;
  // Behave like a file system that does not support the other flags.
  if (flags != 0 && flags != RENAME_NOREPLACE) return -EINVAL;

  const bool replaces = to.status().st_nlink > 0;
  const bool is_other_type = S_ISDIR(from.status().st_mode) != S_ISDIR(to.status().st_mode);
  const bool is_refused =
      replaces && (flags == RENAME_NOREPLACE || is_other_type || has_entries(to));
  if (is_refused || !may_write(thread, from.directory) || !may_write(thread, to.directory))
    return thread.tracee.carry_out();

  if (!is_on_disk(from.status().st_mode)) return remove(thread, to, false);
  const struct stat replaced = to.status();
  collect(from.status());
  collect(replaced);
  container_.unfinished_change = {.paths = {*source, *target}};
  const long result =
      after_change(thread, env_.disk.rename(*source, *target, no_deadline), *source, false);
  forget_removed(replaced);
  return result;
}

// A failed change may still have taken effect on the simulated disk. In that case the kernel must
// make the same change.
long DataDirectory::after_change(Thread& thread, const Result<>& changed, const std::string& path,
                                 bool is_to_exist) {
  if (changed || !is_disk_fault(changed.error())) return finish_change(thread);

  const Result<std::vector<DirectoryEntry>> entries =
      env_.disk.list(parent_path(path), no_deadline);
  const std::string name = std::filesystem::path(path).filename();
  if (entries && (std::ranges::count(*entries, name, &DirectoryEntry::name) > 0) == is_to_exist)
    finish_change(thread);
  return fail_change(changed.error(), path);
}

// Makes the change in the kernel's copy. That fails if the process has ended meanwhile.
long DataDirectory::finish_change(Thread& thread) {
  const long result = thread.tracee.carry_out();
  if (result < 0) return result;
  const UnfinishedChange finished = std::exchange(container_.unfinished_change, {});
  if (!finished.paths.empty()) met_.settle_name(finished.paths.back());
  return result;
}

// After a fault of the disk, whatever the call has left there is damage.
long DataDirectory::fail_change(const Error& error, const std::string& path) {
  if (is_disk_fault(error)) container_.unfinished_change = {};
  return met_.fail(error, path);
}

}  // namespace faultline::sim::process
