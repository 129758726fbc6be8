#include "runtime/disk.h"

namespace faultline {

Result<> File::allocate(std::uint64_t size, Time deadline) {
  const std::uint64_t present = TRY(this->size());
  return present < size ? truncate(size, deadline) : Result<>();
}

std::string_view parent_path(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  return slash == std::string_view::npos ? std::string_view() : path.substr(0, slash);
}

Result<> create_directories(Disk& disk, std::string_view path, Time deadline) {
  if (path.empty()) return {};
  Result<> made = disk.create_directory(path, deadline);
  if (!made && made.error() == Errc::not_found) {
    TRY(create_directories(disk, parent_path(path), deadline));
    made = disk.create_directory(path, deadline);
  }
  if (!made && !(made.error() == Errc::already_exists)) return made;
  // Sync even if the directory existed, because an earlier run may have crashed between creating
  // the directory and syncing its name.
  return disk.sync_dir(parent_path(path), deadline);
}

// Only a real directory refuses to be removed like a file, so a link is never entered.
Result<> remove_tree(Disk& disk, std::string_view path, Time deadline) {
  Result<> removed = disk.remove(path, deadline);
  if (removed || removed.error() != Errc::invalid_argument) return removed;
  for (const DirectoryEntry& entry : TRY(disk.list(path, deadline)))
    TRY(remove_tree(disk, std::string(path) + "/" + entry.name, deadline));
  return disk.remove_directory(path, deadline);
}

Result<Slice> read_whole(Disk& disk, std::string_view path, std::size_t limit, Time deadline) {
  const std::unique_ptr<File> file = TRY(disk.open(path, OpenMode::read, deadline));
  const std::uint64_t size = TRY(file->size());
  if (size > limit)
    return Error(Errc::too_large, std::string(path) + " holds " + std::to_string(size) + " bytes");
  return file->read_at(0, static_cast<std::size_t>(size), deadline);
}

Result<> replace_file(Disk& disk, std::string_view path, const Slice& content, Time deadline) {
  const std::string temporary = std::string(path) + ".tmp";
  {
    Result<std::unique_ptr<File>> opened = disk.open(temporary, OpenMode::create_new, deadline);
    // An old draft is removed and not truncated, because a truncation would follow a link.
    if (!opened && opened.error() == Errc::already_exists) {
      TRY(disk.remove(temporary, deadline));
      opened = disk.open(temporary, OpenMode::create_new, deadline);
    }
    const std::unique_ptr<File> file = TRY(std::move(opened));
    TRY(file->write_at(0, std::span<const Slice>(&content, 1), deadline));
    TRY(file->sync(deadline));
  }
  TRY(disk.rename(temporary, path, deadline));
  return disk.sync_dir(parent_path(path), deadline);
}

}  // namespace faultline
