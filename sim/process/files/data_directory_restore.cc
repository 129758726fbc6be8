// Restores the kernel's copy of the data directory before a program starts. Until then the copy
// holds the data that the previous process wrote, so a difference from the simulated disk is damage
// from a fault, unless the last call of that process explains it.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/process/files/data_directory.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t restored_bytes = 64 << 10;  // The number of bytes that are copied at a time.
constexpr std::size_t page_bytes = 4096;
constexpr Duration retry_pause = 100ms;
constexpr Duration retries_timeout = 2s;

// Writes `bytes` at `offset`, and returns whether this changed a byte that `change` does not write.
Result<bool> overwrite(const Descriptor& file, std::uint64_t offset, std::string_view bytes,
                       const UnfinishedChange& change) {
  std::string old(bytes.size(), '\0');
  if (::pread(file.number(), old.data(), old.size(), static_cast<off_t>(offset)) >= 0 &&
      old == bytes)
    return false;
  if (::pwrite(file.number(), bytes.data(), bytes.size(), static_cast<off_t>(offset)) !=
      std::ssize(bytes))
    return Error(Errc::io_error, "the program's files do not fit into memory");
  if (change.file != file.status().st_ino) return true;

  for (std::size_t at = 0; at < bytes.size(); ++at)
    if (old[at] != bytes[at] && (offset + at < change.begin || offset + at >= change.end))
      return true;
  return false;
}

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
  retries_end_ = env_.clock.now() + retries_timeout;

  // A server that cannot start is restarted repeatedly, so the last damage report is kept until
  // there is new damage.
  std::vector<std::string> earlier = std::exchange(container_.notes.damage, {});
  TRY(restore_directory(""));
  container_.former_mapped_files.clear();
  container_.unfinished_change = {};
  if (container_.notes.damage.empty() || container_.notes.written_bytes == 0)
    container_.notes.damage = std::move(earlier);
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

Result<> DataDirectory::restore_directory(const std::string& path) {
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
    if (const std::string gone = path_below(path, name);
        was_on_disk && !explains_path(container_.unfinished_change, gone))
      container_.notes.damage.push_back(gone + " was gone");
  }
  if (failure)
    return Error(Errc::io_error,
                 "the program's data directory cannot be written: " + failure.message());

  for (const DirectoryEntry& entry : *entries)
    TRY(entry.is_directory ? restore_directory(path_below(path, entry.name))
                           : restore_file(path_below(path, entry.name)));
  touch(Descriptor(::open(copy.c_str(), O_PATH | O_CLOEXEC)), scheduler_.wall());
  return {};
}

// Updates the kernel's copy of one file, and notes any difference as damage. An existing copy keeps
// its owner, mode and timestamp.
Result<> DataDirectory::restore_file(const std::string& path) {
  const std::string name = copy_ + "/" + path;
  struct stat old{};
  const bool exists = ::stat(name.c_str(), &old) == 0;
  if (exists && container_.mapped_files.contains(old.st_ino)) return {};
  if (const auto former = container_.former_mapped_files.extract(path); former && !exists) {
    std::error_code ignored;
    std::filesystem::copy_file(former.mapped().link(), name, ignored);
    const Descriptor copy(::open(name.c_str(), O_PATH | O_CLOEXEC));
    container_.mapped_files.insert(copy.status().st_ino);
    touch(copy, scheduler_.wall());
    adopt(path);
    return {};
  }

  const std::unique_ptr<File> file = TRY(env_.disk.open(path, OpenMode::read, no_deadline));
  const std::uint64_t size = TRY(file->size());

  if (exists) ::chmod(name.c_str(), old.st_mode | S_IRUSR | S_IWUSR);
  const Descriptor copy(
      ::open(name.c_str(), exists ? O_RDWR | O_CLOEXEC : O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (exists) ::chmod(name.c_str(), old.st_mode);
  const bool has_changed = TRY(copy_content(*file, size, copy));
  touch(copy, exists ? duration_of(old.st_mtim).value_or(Duration{}) : scheduler_.wall());

  if (!exists) adopt(path);

  const UnfinishedChange& change = container_.unfinished_change;
  const auto old_size = static_cast<std::uint64_t>(old.st_size);
  if (explains_path(change, path)) return {};

  std::vector<std::string>& damage = container_.notes.damage;
  if (!exists) {
    damage.push_back(path + " was there again");
  } else if (size != old_size && !explains_size(change, old.st_ino, size)) {
    damage.push_back(fmt::format("{} had {} bytes instead of {}", path, size, old_size));
  } else if (has_changed) {
    damage.push_back(path + " had other content");
  }
  return {};
}

// Returns whether the content was damaged. An unreadable page becomes zeros in the copy. When the
// program reads that page, it gets the error from the simulated disk.
Result<bool> DataDirectory::copy_content(File& file, std::uint64_t size, const Descriptor& copy) {
  if (::ftruncate(copy.number(), static_cast<off_t>(size)) != 0)
    return Error(Errc::io_error, "a program's file cannot be written");

  bool has_changed = false;
  for (std::uint64_t offset = 0, step = restored_bytes; offset < size;) {
    const Result<Slice> bytes = file.read_at(offset, step, no_deadline);
    if (!bytes && (step > page_bytes || env_.clock.now() < retries_end_)) {
      step = page_bytes;
      TRY(sleep_until(env_.clock.now() + retry_pause));
      continue;
    }

    const std::string zeros(bytes ? 0 : std::min(step, size - offset), '\0');
    const std::string_view content = bytes ? as_text(bytes->bytes()) : zeros;
    if (TRY(overwrite(copy, offset, content, container_.unfinished_change))) has_changed = true;
    offset += step;
  }
  return has_changed;
}

}  // namespace faultline::sim::process
