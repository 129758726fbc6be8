#include "sim/process/private_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <pwd.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <vector>

#include "sim/process/descriptor.h"

namespace faultline::sim::process {
namespace {

// The changes and the fixed files are stored here. At the end an empty file system hides them.
constexpr const char* store = "/dev/shm";

constexpr std::pair<const char*, std::string_view> fixed_files[] = {
    {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n"},
    {"/etc/resolv.conf", ""},
    {"/proc/cpuinfo", "processor\t: 0\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000\n\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo", "MemTotal: 4194304 kB\nMemFree: 2097152 kB\nMemAvailable: 2097152 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n"},
    {"/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 1699913600\n"},
    {"/proc/uptime", "86400.00 0.00\n"},
    {"/proc/sys/kernel/random/boot_id", "00000000-0000-4000-8000-000000000000\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"},
    {"/sys/devices/system/cpu/present", "0\n"},
};

bool mount_empty(const std::string& path) { return ::mount("tmpfs", path.c_str(), "tmpfs", 0, "size=2g") == 0; }

bool is_inside(const std::string& path, const std::string& directory) { return (path + "/").starts_with(directory + "/"); }

// The kernel refuses an overlay of a directory that has other mounts below it. Such a directory stays read-only.
bool mount_overlay(const std::string& directory, std::size_t number) {
  const std::string upper = fmt::format("{}/upper-{}", store, number);
  const std::string work = fmt::format("{}/work-{}", store, number);
  const std::string options = fmt::format("lowerdir=.,upperdir={},workdir={},userxattr", upper, work);
  return ::mkdir(upper.c_str(), 0755) == 0 && ::mkdir(work.c_str(), 0755) == 0 && ::chdir(directory.c_str()) == 0 &&
         ::mount("overlay", directory.c_str(), "overlay", 0, options.c_str()) == 0;
}

void mount_writable_directories(const std::string& own) {
  std::set<std::string> wanted{own, "/tmp", "/var/tmp"};  // parents come before their children
  for (const char* variable : {"HOME", "TMPDIR"}) {
    if (const char* path = std::getenv(variable); path != nullptr && path[0] == '/') wanted.insert(path);
  }
  std::vector<std::string> done;
  std::size_t number = 0;
  for (const std::string& directory : wanted) {
    // The kernel cannot write below a directory of another user, so the program's own one always gets an overlay of its own.
    const auto covers_it = [&](const std::string& parent) { return is_inside(directory, parent); };
    if (directory != own && std::ranges::any_of(done, covers_it)) continue;
    const bool may_be_empty = directory == "/tmp" && !is_inside(own, directory);
    if (mount_overlay(directory, ++number) || (may_be_empty && mount_empty(directory))) done.push_back(directory);
  }
}

// A file that the machine does not have needs no replacement.
bool replace_file(const char* path, std::string_view text) {
  std::string name = path;
  std::ranges::replace(name, '/', '-');
  const std::string copy = fmt::format("{}/{}", store, name);
  return write_file(copy, text) && (::mount(copy.c_str(), path, nullptr, MS_BIND, nullptr) == 0 || errno == ENOENT);
}

}  // namespace

bool write_file(const std::string& path, std::string_view text) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT, 0644));
  return file && ::write(file.number(), text.data(), text.size()) == std::ssize(text);
}

bool make_files_private(const std::string& directory, std::string_view hosts) {
  mount_attr read_only{.attr_set = MOUNT_ATTR_RDONLY, .attr_clr = 0, .propagation = MS_PRIVATE, .userns_fd = 0};
  if (::mount_setattr(AT_FDCWD, "/", AT_RECURSIVE, &read_only, sizeof read_only) != 0 || !mount_empty(store)) return false;
  mount_writable_directories(directory);
  // These may fail in a container that hides parts of /proc and /sys. The program then sees more of the real machine.
  ::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr);
  mount_empty("/sys/fs/cgroup");
  // The JVM lists the other JVMs of its user here.
  if (const passwd* user = ::getpwuid(::geteuid())) mount_empty(std::string("/tmp/hsperfdata_") + user->pw_name);
  for (const auto& [path, text] : fixed_files) {
    if (!replace_file(path, text)) return false;
  }
  return replace_file("/etc/hosts", hosts) && mount_empty(store);
}

bool add_own_files(const MachineOptions& options) {
  if (!options.files.empty() && ::mkdir(files_directory, 0755) != 0) return false;
  for (const auto& [name, text] : options.files) {
    if (!write_file(fmt::format("{}/{}", files_directory, name), text)) return false;
  }
  return !options.has_disk || (::mkdir(data_directory, 0755) == 0 && mount_empty(data_directory));
}

}  // namespace faultline::sim::process
