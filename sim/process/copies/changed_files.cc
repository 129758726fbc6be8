#include "sim/process/copies/changed_files.h"

#include <fmt/format.h>

#include <filesystem>
#include <ranges>

#include "base/random.h"
#include "sim/process/copies/remote.h"
#include "sim/process/files/paths.h"
#include "sim/process/scheduler.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t changed_bytes_max = 64 << 20;

}  // namespace

Result<ChangedFiles::File> ChangedFiles::read(const Container& container, const std::string& path) {
  const FileName name = find_name(container, path);
  const struct stat status = name.status();
  File file{status.st_mode, duration_of(status.st_mtim).value_or(Duration{}).count()};
  if (status.st_mode == 0 || S_ISDIR(status.st_mode)) return file;

  std::error_code ignored;
  if (S_ISLNK(status.st_mode)) {
    file.content = std::filesystem::read_symlink(name.directory.link() + "/" + name.name, ignored);
    return file;
  }
  if (!S_ISREG(status.st_mode) || status.st_nlink > 1) return not_copied("it has made " + path);
  if (std::cmp_greater(status.st_size, changed_bytes_max))
    return not_copied("it has written more than 64 MiB");

  const Descriptor opened(
      ::openat(name.directory.number(), name.name.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  file.content.resize(static_cast<std::size_t>(status.st_size));
  if (::read(opened.number(), file.content.data(), file.content.size()) != status.st_size)
    return not_copied(path + " cannot be read");
  return file;
}

Result<ChangedFiles> ChangedFiles::of(const Container& container) {
  if (container.has_untracked_changes)
    return not_copied("it has renamed a directory, or has changed very many files");

  ChangedFiles changed;
  for (const std::string& path : container.changed_paths) {
    changed.bytes_ += (changed.files_[path] = TRY(read(container, path))).content.size();
    if (changed.bytes_ > changed_bytes_max) return not_copied("it has written more than 64 MiB");
  }
  return changed;
}

std::uint64_t ChangedFiles::hash() const {
  std::uint64_t hash = 0;
  for (const auto& [path, file] : files_)
    hash = hash_text(fmt::format("{} {} {} {}", path, file.mode, file.modified_ns,
                                 std::hash<std::string>()(file.content)),
                     hash);
  return hash;
}

Result<> ChangedFiles::apply_to(Container& container) const {
  std::vector<const decltype(files_)::value_type*> differing;
  for (const auto& entry : files_ | std::views::reverse) {
    const auto& [path, file] = entry;
    container.changed_paths.insert(path);
    const File present = TRY(read(container, path));
    if (present == file) continue;
    differing.insert(differing.begin(), &entry);
    const FileName name = find_name(container, path);
    if ((present.mode & S_IFMT) != (file.mode & S_IFMT) || S_ISLNK(file.mode))
      ::unlinkat(name.directory.number(), name.name.c_str(),
                 S_ISDIR(present.mode) ? AT_REMOVEDIR : 0);
  }

  for (const auto* entry : differing) {
    const auto& [path, file] = *entry;
    const FileName name = find_name(container, path);
    const int directory = name.directory.number();
    if (S_ISDIR(file.mode)) ::mkdirat(directory, name.name.c_str(), 0700);
    if (S_ISLNK(file.mode))
      std::ignore = ::symlinkat(file.content.c_str(), directory, name.name.c_str());
    if (!S_ISREG(file.mode)) continue;
    const Descriptor opened(::openat(directory, name.name.c_str(),
                                     O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
    std::ignore = ::write(opened.number(), file.content.data(), file.content.size());
  }

  // A new file changes the time of its directory.
  for (const auto& [path, file] : files_ | std::views::reverse) {
    if (TRY(read(container, path)) == file) continue;
    const FileName name = find_name(container, path);
    const timespec time = timespec_of(Duration(file.modified_ns));
    const timespec times[] = {time, time};
    if (!S_ISLNK(file.mode) && !S_ISLNK(name.status().st_mode))
      ::fchmodat(name.directory.number(), name.name.c_str(), file.mode & 07777, 0);
    ::utimensat(name.directory.number(), name.name.c_str(), times, AT_SYMLINK_NOFOLLOW);
    if (TRY(read(container, path)) != file) return not_copied(path + " cannot be written");
  }
  return {};
}

}  // namespace faultline::sim::process
