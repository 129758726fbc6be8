#include "sim/process/container/overlays.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <mntent.h>
#include <sys/mount.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <map>

#include "sim/process/command.h"
#include "sim/process/container/foreign_files.h"
#include "sim/process/container/private_files.h"
#include "sim/process/descriptor.h"

namespace faultline::sim::process {
namespace {

// Every run makes the copies again, so larger files are not copied and stay read-only.
constexpr off_t copied_file_bytes_max = 16 << 20;

bool is_below(const std::string& path, const std::string& directory) {
  return path.starts_with(directory + "/");
}

bool is_read_only(const std::string& path) {
  struct statvfs mount{};
  return ::statvfs(path.c_str(), &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0;
}

// If the real owner does not exist in the container, the current user remains the owner.
void copy_attributes(const struct stat& status, const std::string& to) {
  std::ignore = ::chown(to.c_str(), status.st_uid, status.st_gid);
  ::chmod(to.c_str(), status.st_mode);
}

class OverlayMaker {
 public:
  OverlayMaker(const std::string& store, const std::string& own,
               const std::vector<std::string>& foreign)
      : store_(store), own_(own), foreign_(foreign) {
    std::FILE* table = ::setmntent("/proc/self/mounts", "r");
    if (table == nullptr) return;
    while (const mntent* mount = ::getmntent(table)) mount_points_.emplace_back(mount->mnt_dir);
    ::endmntent(table);
  }

  /// Makes `path` writable. `original` is the directory that was at `path` before this class
  /// mounted anything. On failure, returns false and sets errno.
  bool cover(const Descriptor& original, const std::string& path) {
    const bool has_mounts = std::ranges::any_of(
        mount_points_, [&](const std::string& point) { return is_below(point, path); });
    return has_mounts ? rebuild(original, path) : mount_overlay(original, path);
  }

 private:
  bool mount_overlay(const Descriptor& original, const std::string& path) {
    const std::string upper = fmt::format("{}/upper-{}", store_, ++count_);
    const std::string work = fmt::format("{}/work-{}", store_, count_);
    if (::mkdir(upper.c_str(), 0755) != 0 || ::mkdir(work.c_str(), 0755) != 0) return false;
    if (path == own_) copy_foreign_files(foreign_, original, upper);
    copy_attributes(original.status(), upper);
    set_fixed_time(upper);

    const std::string options =
        fmt::format("lowerdir={},upperdir={},workdir={},userxattr", original.link(), upper, work);
    return ::mount("overlay", path.c_str(), "overlay", MS_NOATIME, options.c_str()) == 0;
  }

  bool rebuild(const Descriptor& original, const std::string& path) {
    std::error_code failure;
    const std::set<std::filesystem::directory_entry> entries(
        std::filesystem::directory_iterator(original.link(), failure), {});
    if (failure || !mount_empty(path)) return false;

    for (const std::filesystem::directory_entry& entry : entries)
      copy_entry(entry.path(), path / entry.path().filename());
    copy_attributes(original.status(), path);
    set_fixed_time(path);
    return true;
  }

  // Sockets and named pipes of the real machine are left out.
  void copy_entry(const std::string& from, const std::string& to) {
    const Descriptor original(::open(from.c_str(), O_PATH | O_NOFOLLOW));
    const struct stat status = original.status();
    const auto bind_read_only = [&] {
      ::mount(from.c_str(), to.c_str(), nullptr, MS_BIND | MS_REC, nullptr);
    };
    std::error_code ignored;
    if (S_ISLNK(status.st_mode)) std::filesystem::copy_symlink(from, to, ignored);
    if (S_ISDIR(status.st_mode) && ::mkdir(to.c_str(), 0755) == 0 && !cover(original, to))
      bind_read_only();
    if (!S_ISREG(status.st_mode)) return;

    if (status.st_size <= copied_file_bytes_max && std::filesystem::copy_file(from, to, ignored)) {
      const timespec times[] = {status.st_mtim, status.st_mtim};
      ::utimensat(AT_FDCWD, to.c_str(), times, 0);
      copy_attributes(status, to);
    } else if (write_file(to, "")) {
      bind_read_only();
    }
  }

  const std::string& store_;
  const std::string& own_;
  const std::vector<std::string>& foreign_;
  std::vector<std::string> mount_points_;
  std::size_t count_ = 0;
};

}  // namespace

bool mount_empty(const std::string& path) {
  return ::mount("tmpfs", path.c_str(), "tmpfs", MS_NOATIME, "size=2g") == 0;
}

Result<> make_directories_writable(const Command& command, const std::vector<std::string>& foreign,
                                   const std::string& store) {
  const std::string& own = command.directory;
  // A parent comes before its children. A mount on the root directory would have no effect.
  std::map<std::string, Descriptor> wanted;
  for (const std::string& path : std::initializer_list<std::string>{
           own, "/tmp", "/var/tmp", value_in(command.environment, "HOME").value_or(""),
           value_in(command.environment, "TMPDIR").value_or("")}) {
    Descriptor directory(::open(path.c_str(), O_PATH | O_DIRECTORY));
    const std::string real_path = directory.path();
    if (directory && real_path != "/") wanted[real_path] = std::move(directory);
  }

  OverlayMaker maker(store, own, foreign);
  std::vector<std::string> covered;
  for (const auto& [path, original] : wanted) {
    // An overlay cannot write below a directory of another user, and fails with EOVERFLOW. So a
    // directory in the overlay of /tmp, for example, still gets its own. The exception is the
    // program's directory, whose overlay has the copies of the foreign files.
    const bool is_in_overlay = std::ranges::any_of(
        covered, [&below = path](const std::string& above) { return is_below(below, above); });
    const bool needs_overlay =
        path == own || is_read_only(path) || (is_in_overlay && !is_below(path, own));
    if (!needs_overlay) continue;
    if (maker.cover(original, path)) {
      covered.push_back(path);
      continue;
    }

    const std::string reason = std::strerror(errno);
    if (path == "/tmp" && !is_below(own + "/", path)) mount_empty(path);
    if ((path == own || path == "/tmp") && is_read_only(path)) {
      return Error(Errc::unsupported,
                   fmt::format("this machine refuses an overlay of {} ({}), so the program could "
                               "not write there. Use a directory on another file system",
                               path, reason));
    }
  }
  return {};
}

}  // namespace faultline::sim::process
