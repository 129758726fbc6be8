#include "sim/process/files/outside_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include <algorithm>
#include <vector>

#include "base/sort.h"
#include "sim/process/command.h"
#include "sim/process/files/file_copy.h"
#include "sim/process/files/paths.h"

namespace faultline::sim::process {
namespace {

// Each file costs a descriptor. Beyond this number, the oldest one counts as written back.
constexpr std::size_t outside_files_max = 1024;

// The name must not depend on where the real machine keeps the project or the user's home.
std::string stream_name_of(const std::string& path, const Command& command) {
  if (path.starts_with(command.directory + "/")) return "." + path.substr(command.directory.size());
  const std::string home = value_in(command.environment, "HOME").value_or("");
  return path.starts_with(home + "/") ? "~" + path.substr(home.size()) : path;
}

// Only a store through a mapping can be missing in `cached`.
void collect_outside(OutsideFile& file, std::uint64_t begin, std::uint64_t end, Duration age) {
  if (file.is_mapped)
    store_differences(file.copy, *file.cached, begin, std::min(end, file.cached->size()), age);
}

}  // namespace

// The files in /proc, in /sys and of message queues are regular too, but store nothing.
bool OutsideFiles::is_outside(const Descriptor& file) const {
  struct statfs system{};
  return disk_ != nullptr && file.status().st_dev != data_device_ &&
         ::fstatfs(file.number(), &system) == 0 &&
         (system.f_type == TMPFS_MAGIC || system.f_type == OVERLAYFS_SUPER_MAGIC);
}

OutsideFile* OutsideFiles::find(const Descriptor& file) {
  auto& files = container_.stored.outside;
  if (files.empty()) return nullptr;
  const struct stat status = file.status();
  const auto found = files.find({status.st_dev, status.st_ino});
  return found == files.end() ? nullptr : &found->second;
}

// What the file holds before its first change is durable.
OutsideFile* OutsideFiles::follow(const Descriptor& file) {
  if (disk_ == nullptr) return nullptr;
  if (OutsideFile* known = find(file)) return known;
  const struct stat status = file.status();
  if (!S_ISREG(status.st_mode) || status.st_nlink == 0 || !is_outside(file)) return nullptr;
  Descriptor copy = reopen(file, O_RDONLY);
  if (!copy) return nullptr;

  StoredFiles& stored = container_.stored;
  if (stored.outside.size() >= outside_files_max) {
    const auto oldest = std::ranges::min_element(
        stored.outside, {}, [](const auto& entry) { return entry.second.number; });
    settle_names(oldest->second.creation);
    stored.outside.erase(oldest);
  }
  OutsideFile& added = stored.outside[{status.st_dev, status.st_ino}];
  added = {.copy = std::move(copy),
           .cached = disk_->make_outside(),
           .number = ++stored.outside_count,
           .must_exist = true};
  std::ignore = added.cached->link(stream_name_of(file.path(), container_.options().command));
  store_whole(added.copy, *added.cached, Duration{});
  added.cached->settle(0, UINT64_MAX);
  return &added;
}

void OutsideFiles::before_change(const Descriptor& file) { follow(file); }

// Each append is a change of its own, so that a power loss can cut the file after any of them.
void OutsideFiles::after_change(const Descriptor& file, std::uint64_t begin, std::uint64_t end) {
  OutsideFile* known = find(file);
  if (known == nullptr) return;
  const auto size = static_cast<std::uint64_t>(file.status().st_size);
  store_differences(known->copy, *known->cached, begin, std::min(end, size), Duration{});
  known->cached->resize(size, Duration{});
}

void OutsideFiles::after_write(const Descriptor& file, std::optional<off_t> position, long count) {
  if (find(file) == nullptr) return;
  const int flags = ::fcntl(file.number(), F_GETFL);
  off_t end = position ? *position + count : ::lseek(file.number(), 0, SEEK_CUR);
  if ((flags & O_APPEND) != 0) end = file.status().st_size;
  after_change(file, static_cast<std::uint64_t>(end - count), static_cast<std::uint64_t>(end));
  if ((flags & O_DSYNC) != 0) sync(file);
}

void OutsideFiles::before_shared_mapping(const Descriptor& file) {
  if (OutsideFile* followed = follow(file)) followed->is_mapped = true;
}

void OutsideFiles::collect(const Descriptor& file, Duration age) {
  if (OutsideFile* known = find(file)) collect_outside(*known, 0, UINT64_MAX, age);
}

void OutsideFiles::collect_all(Duration age) {
  for (auto& [key, file] : container_.stored.outside) collect_outside(file, 0, UINT64_MAX, age);
}

void OutsideFiles::write_back(const Descriptor& file, std::uint64_t begin, std::uint64_t end) {
  OutsideFile* known = find(file);
  if (known == nullptr) return;
  collect_outside(*known, begin, end, Duration{});
  known->cached->settle(begin, end);
  known->must_exist = true;
}

void OutsideFiles::sync(const Descriptor& file, std::uint64_t begin, std::uint64_t end) {
  if (!is_outside(file)) return;
  write_back(file, begin, end);
  settle_names();
  if (S_ISDIR(file.status().st_mode))
    container_.stored.outside_synced = container_.stored.outside_count;
}

void OutsideFiles::sync_all() {
  for (auto& [key, file] : container_.stored.outside) write_back(file.copy);
  settle_names();
}

Result<> OutsideFiles::restore() {
  restore_names();
  std::erase_if(container_.stored.outside,
                [](const auto& entry) { return entry.second.copy.status().st_nlink == 0; });

  // The order of inode numbers differs between runs.
  std::vector<OutsideFile*> files;
  for (auto& [key, file] : container_.stored.outside) files.push_back(&file);
  sort_range(files, {}, &OutsideFile::number);

  for (OutsideFile* file : files) {
    file->is_mapped = false;
    if (file->cached->take_fault()) TRY(restore_file(*file));
  }
  return {};
}

Result<> OutsideFiles::restore_file(OutsideFile& file) {
  const std::string path = file.copy.path();
  const struct stat old = file.copy.status();
  const Descriptor writable = reopen(file.copy, O_RDWR);
  const ByteRanges changed = TRY(load_whole(writable, *file.cached));
  set_times(writable, old);

  const std::uint64_t size = file.cached->size();
  const bool is_resized = std::cmp_not_equal(size, old.st_size);
  if (!is_resized && changed.empty()) return {};

  std::string loss = "had other content";
  if (is_resized) loss = fmt::format("had {} bytes instead of {}", size, old.st_size);
  const FileName name = find_name(container_, path);
  const bool must_exist = file.must_exist || file.number <= container_.stored.outside_synced;
  if (size == 0 && !must_exist && name.status().st_ino == old.st_ino) {
    const struct stat directory = name.directory.status();
    ::unlinkat(name.directory.number(), name.name.c_str(), 0);
    set_times(name.directory, directory);
    loss = "was gone";
  }
  note_loss(path, loss);
  return {};
}

void OutsideFiles::note_loss(const std::string& path, const std::string& loss) {
  ++container_.notes.outside_losses;
  container_.notes.damage.push_back(path + " " + loss);
}

}  // namespace faultline::sim::process
