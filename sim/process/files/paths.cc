#include "sim/process/files/paths.h"

#include <linux/openat2.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include <climits>
#include <filesystem>

#include "sim/process/scheduler.h"

namespace faultline::sim::process {
namespace {

// Resolves paths such as /proc/self/... and /dev/fd/... through the thread's own directory in
// /proc. Otherwise they would refer to the supervisor.
std::string without_own_links(const Thread& thread, std::string path) {
  constexpr std::pair<std::string_view, std::string_view> aliases[] = {
      {"/proc/self/", ""},    {"/proc/thread-self/", ""}, {"/dev/fd/", "fd/"},
      {"/dev/stdin", "fd/0"}, {"/dev/stdout", "fd/1"},    {"/dev/stderr", "fd/2"}};
  for (const auto& [prefix, meaning] : aliases) {
    if (!path.starts_with(prefix)) continue;
    const std::string below = std::string(meaning) + path.substr(prefix.size());
    const std::string link = below.substr(0, below.find('/', below.starts_with("fd/") ? 3 : 0));

    std::error_code ignored;
    const std::string target = std::filesystem::read_symlink(
        "/proc/" + std::to_string(thread.tracee.id()) + "/" + link, ignored);
    const bool has_name = target.starts_with('/') && !target.ends_with(" (deleted)");
    return has_name ? target + below.substr(link.size()) : "";
  }
  return path;
}

// The device numbers come from Linux's Documentation/admin-guide/devices.txt.
bool is_harmless_device(dev_t device) {
  const unsigned number = minor(device);
  switch (major(device)) {
    // null, zero, full, random and urandom
    case 1: return number == 3 || number == 5 || (number >= 7 && number <= 9);
    case 5: return number == 0 || number == 2;  // tty and ptmx
    case 136: return true;                      // pseudo-terminals
    default: return false;
  }
}

}  // namespace

std::string path_at(const Thread& thread, int directory, Address path) {
  std::string text = thread.tracee.text_at(path, PATH_MAX);
  if (text.empty()) return text;
  if (text.front() != '/')
    text =
        (directory == AT_FDCWD ? "/proc/self/cwd/" : "/dev/fd/" + std::to_string(directory) + "/") +
        text;
  return without_own_links(thread, std::move(text));
}

Descriptor find_file(const Container& container, const std::string& path) {
  const open_how how{.flags = O_PATH | O_CLOEXEC, .mode = 0, .resolve = RESOLVE_IN_ROOT};
  for (;;) {
    // Resolving ".." fails with EAGAIN if any process on the machine renames or mounts something at
    // the same time.
    Descriptor file(static_cast<int>(
        ::syscall(SYS_openat2, container.root().number(), path.c_str(), &how, sizeof how)));
    if (file || errno != EAGAIN) return file;
  }
}

struct stat FileName::status() const {
  struct stat status{};
  ::fstatat(directory.number(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW);
  return status;
}

FileName find_name(const Container& container, const std::string& path) {
  const std::string trimmed = path.substr(0, path.find_last_not_of('/') + 1);
  const std::size_t name_begin = trimmed.rfind('/') + 1;
  return {find_file(container, trimmed.substr(0, name_begin)), trimmed.substr(name_begin),
          path.ends_with('/')};
}

bool leads_to_host(const Descriptor& file, const struct stat& status) {
  if (S_ISBLK(status.st_mode)) return true;
  if (S_ISCHR(status.st_mode)) return !is_harmless_device(status.st_rdev);
  if (!S_ISSOCK(status.st_mode) && !S_ISFIFO(status.st_mode)) return false;
  struct statvfs mount{};
  return ::fstatvfs(file.number(), &mount) != 0 || (mount.f_flag & ST_RDONLY) != 0;
}

void touch(const Descriptor& file, Duration wall) {
  const timespec times[] = {timespec_of(wall), timespec_of(wall)};
  if (file) ::utimensat(file.number(), "", times, AT_EMPTY_PATH);
}

void set_times(const Descriptor& file, const struct stat& status) {
  const timespec times[] = {status.st_atim, status.st_mtim};
  if (file) ::utimensat(file.number(), "", times, AT_EMPTY_PATH);
}

}  // namespace faultline::sim::process
