// Restores the kernel's copy of the data directory before a program starts. Until then the copy
// holds the data that the previous process wrote, so a difference from the simulated disk is damage
// from a fault, unless the last call of that process explains it.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/process/files/data_directory.h"
#include "sim/process/files/file_copy.h"

namespace faultline::sim::process {
namespace {

constexpr Duration retry_pause = 100ms;

bool explains_path(const UnfinishedChange& change, const std::string& path) {
  return std::ranges::any_of(change.paths, [&](const std::string& changed) {
    return path == changed || path.starts_with(changed + "/");
  });
}

bool explains_size(const UnfinishedChange& change, ino_t file, std::uint64_t size) {
  return change.file == file && change.size_min <= size && size <= change.size_max;
}

}  // namespace

Result<> DataDirectory::restore() {
  if (!device_) return {};
  container_.notes.met_disk_faults.clear();

  // A server that cannot start is restarted repeatedly, so the last damage report is kept until
  // there is new damage.
  std::vector<std::string> earlier = std::exchange(container_.notes.damage, {});
  Restoration restoration{.has_fault_of_names = cache_->take_fault_of_names()};
  TRY(restore_directory("", restoration));
  TRY(outside_.restore());
  container_.unfinished_change = {};
  const bool has_written = container_.notes.written_bytes + container_.notes.outside_losses > 0;
  if (container_.notes.damage.empty() || !has_written) container_.notes.damage = std::move(earlier);

  std::erase_if(container_.stored.missing, [&](const std::string& path) {
    return ::access((copy_ + "/" + path).c_str(), F_OK) == 0;
  });
  for (const std::string& path : container_.stored.missing) met_.miss(path);
  return {};
}

// The simulated disk stores no owners, so a restored name gets the owner and the permissions of its
// directory.
void DataDirectory::adopt(const std::string& path) const {
  const std::filesystem::path copy = copy_ + "/" + path;
  struct stat parent{};
  ::stat(copy.parent_path().c_str(), &parent);
  std::ignore = ::chown(copy.c_str(), parent.st_uid, parent.st_gid);
  ::chmod(copy.c_str(), parent.st_mode & (std::filesystem::is_directory(copy) ? 0777 : 0666));
}

Result<> DataDirectory::restore_directory(const std::string& path, Restoration& restoration) {
  namespace fs = std::filesystem;
  Result<std::vector<DirectoryEntry>> entries = env_.disk.list(path, no_deadline);
  for (; !entries; entries = env_.disk.list(path, no_deadline))
    TRY(sleep_until(env_.clock.now() + retry_pause));

  const bool is_wiped = path.empty() && entries->empty();
  std::error_code failure;
  const fs::path copy = fs::path(copy_) / path;
  if (fs::create_directory(copy, failure)) adopt(path);

  const std::set<fs::directory_entry> present(fs::directory_iterator(copy, failure), {});
  for (const fs::directory_entry& old : present) {
    const fs::file_status status = old.symlink_status();
    const std::string name = old.path().filename();
    const auto kept = std::ranges::find(*entries, name, &DirectoryEntry::name);
    const bool was_on_disk = fs::is_directory(status) || fs::is_regular_file(status);
    const bool stays = kept == entries->end()
                           ? fs::is_symlink(status) && !is_wiped
                           : was_on_disk && kept->is_directory == fs::is_directory(status);
    if (stays) continue;

    fs::remove_all(old.path(), failure);
    const std::string gone = path_below(path, name);
    if (!was_on_disk || explains_path(container_.unfinished_change, gone)) continue;
    container_.notes.damage.push_back(gone + " was gone");
    if (restoration.has_fault_of_names) container_.stored.missing.insert(gone);
  }
  if (failure)
    return Error(Errc::io_error,
                 "the program's data directory cannot be written: " + failure.message());

  for (const DirectoryEntry& entry : *entries)
    TRY(entry.is_directory ? restore_directory(path_below(path, entry.name), restoration)
                           : restore_file(path_below(path, entry.name), restoration));
  touch(Descriptor(::open(copy.c_str(), O_PATH | O_CLOEXEC)), scheduler_.wall());
  return {};
}

// Two names must share their copy exactly if they share their file on the disk. Returns: whether
// the file has been restored under another name.
bool DataDirectory::restore_link(const std::string& path, std::uint64_t id,
                                 Restoration& restoration) {
  const std::string name = copy_ + "/" + path;
  const auto [first, is_first] = restoration.first_paths.emplace(id, name);
  struct stat old{};
  const bool exists = ::stat(name.c_str(), &old) == 0;
  if (is_first) {
    if (exists && restoration.copies.contains(old.st_ino)) ::unlink(name.c_str());
    return false;
  }

  std::error_code ignored;
  if (std::filesystem::equivalent(first->second, name, ignored)) return true;
  ::unlink(name.c_str());
  std::filesystem::create_hard_link(first->second, name, ignored);
  if (!exists && !explains_path(container_.unfinished_change, path))
    container_.notes.damage.push_back(path + " was there again");
  return true;
}

// Updates the kernel's copy of one file, and notes any difference as damage. An existing copy keeps
// its owner, mode and timestamp.
Result<> DataDirectory::restore_file(const std::string& path, Restoration& restoration) {
  const std::unique_ptr<CachedFile> file = cache_->find_cached(path);
  ENSURE(file != nullptr);
  if (restore_link(path, file->id(), restoration)) return {};

  const std::string name = copy_ + "/" + path;
  struct stat old{};
  const bool exists = ::stat(name.c_str(), &old) == 0;
  const Descriptor copy =
      exists ? reopen(Descriptor(::open(name.c_str(), O_PATH | O_CLOEXEC)), O_RDWR)
             : Descriptor(::open(name.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  ByteRanges changed = TRY(load_whole(copy, *file));
  touch(copy, exists ? duration_of(old.st_mtim).value_or(Duration{}) : scheduler_.wall());
  if (!exists) adopt(path);

  const ino_t inode = copy.status().st_ino;
  restoration.copies.insert(inode);
  const bool has_fault = file->take_fault();
  const UnfinishedChange& change = container_.unfinished_change;
  if (explains_path(change, path)) return {};
  if (change.file == inode) changed.remove(change.begin, change.end);

  const std::uint64_t size = file->size();
  const auto old_size = static_cast<std::uint64_t>(old.st_size);
  const bool is_resized = size != old_size && !explains_size(change, inode, size);
  std::map<ino_t, FileDamage>& marks = container_.stored.damage;
  // The files with which a node begins are no damage.
  const bool has_run = exists || container_.notes.written_bytes > 0;
  if (has_fault && has_run && (is_resized || !changed.empty())) {
    for (const auto& [begin, end] : changed) marks[inode].bytes.add(begin, end);
    if (is_resized && size < old_size) {
      marks[inode].is_shortened = true;
      // If the file grows past the lost bytes, they read as zeros.
      marks[inode].bytes.add(size, old_size);
    }
  }
  const bool has_rotted = marks.contains(inode) && std::exchange(marks[inode].is_unreported, false);

  std::vector<std::string>& damage = container_.notes.damage;
  if (!exists) {
    damage.push_back(path + " was there again");
  } else if (is_resized) {
    damage.push_back(fmt::format("{} had {} bytes instead of {}", path, size, old_size));
  } else if (has_rotted || !changed.empty()) {
    damage.push_back(path + " had other content");
  }
  return {};
}

}  // namespace faultline::sim::process
