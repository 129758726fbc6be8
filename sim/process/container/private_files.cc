#include "sim/process/container/private_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <pwd.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "sim/process/container/facilities.h"
#include "sim/process/container/foreign_files.h"
#include "sim/process/container/overlays.h"
#include "sim/process/tracing/vdso.h"

namespace faultline::sim::process {
namespace {

// This directory stores the program's changes and the fixed files. At the end of the set-up, an
// empty file system is mounted over it.
constexpr const char* store = "/dev/shm";

constexpr std::pair<const char*, std::string_view> fixed_files[] = {
    {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"},
    {"/etc/resolv.conf", ""},
    {"/proc/cpuinfo", "processor\t: 0\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000\n\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo",
     "MemTotal: 4194304 kB\nMemFree: 2097152 kB\nMemAvailable: 2097152 kB\nSwapTotal: 0 "
     "kB\nSwapFree: 0 kB\n"},
    {"/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 1699913600\n"},
    {"/proc/uptime", "86400.00 0.00\n"},
    {"/proc/vmstat", "pgfault 0\npgmajfault 0\npswpin 0\npswpout 0\n"},
    {"/proc/sys/kernel/random/boot_id", "00000000-0000-4000-8000-000000000000\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"},
    {"/sys/devices/system/cpu/present", "0\n"},
};

bool create_file(const std::string& path, std::string_view text) {
  if (!write_file(path, text)) return false;
  set_fixed_time(path);
  return true;
}

// Mounts a file that contains `text` over `path`. Also succeeds if `path` does not exist.
bool replace_file(const char* path, std::string_view text) {
  std::string name = path;
  std::ranges::replace(name, '/', '-');
  const std::string copy = fmt::format("{}/{}", store, name);
  return create_file(copy, text) &&
         (::mount(copy.c_str(), path, nullptr, MS_BIND, nullptr) == 0 || errno == ENOENT);
}

bool hide_real_machine(std::string_view hosts) {
  // These mounts may fail in a container that hides parts of /proc and /sys. The program then sees
  // more of the real machine.
  ::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr);
  // Make these paths read-only. Otherwise a start script that runs as root could change the
  // settings of the real kernel.
  for (const char* path :
       {"/proc/sys", "/proc/sysrq-trigger", "/proc/irq", "/proc/bus", "/proc/fs"}) {
    if (::mount(path, path, nullptr, MS_BIND | MS_REC, nullptr) == 0 && !make_read_only(path))
      return false;
  }
  mount_empty("/sys/fs/cgroup");
  mount_empty("/dev/mqueue");

  // The JVM lists its user's other JVMs in this directory, and behaves differently if it has to
  // create the directory.
  if (const passwd* user = ::getpwuid(::geteuid())) {
    const std::string directory = std::string("/tmp/hsperfdata_") + user->pw_name;
    ::mkdir(directory.c_str(), 0755);
    if (mount_empty(directory)) ::chmod(directory.c_str(), 0755);
    set_fixed_time("/tmp");
  }

  const auto is_replaced = [](const auto& file) { return replace_file(file.first, file.second); };
  return std::ranges::all_of(fixed_files, is_replaced) && replace_file("/etc/hosts", hosts);
}

bool is_path(const std::string& name) { return name.find('/') != std::string::npos; }

Result<> put_files_at_paths(const MachineOptions& options) {
  for (const auto& [name, text] : options.files) {
    if (!is_path(name)) continue;

    const std::filesystem::path path = std::filesystem::path(options.command.directory) / name;
    std::error_code ignored;
    std::filesystem::create_directories(path.parent_path(), ignored);
    const bool exists = std::filesystem::exists(path, ignored);
    if (exists ? replace_file(path.c_str(), text) : create_file(path, text)) continue;
    return Error(
        Errc::unsupported,
        fmt::format("the program cannot be given the file {}: create an empty one there", name));
  }
  return {};
}

bool add_own_files(const MachineOptions& options) {
  // The file becomes a mount point, so that it cannot be removed.
  const bool has_vdso = create_file(Vdso::path, std::string(Vdso::bytes, '\0')) &&
                        ::chmod(Vdso::path, 0666) == 0 &&
                        ::mount(Vdso::path, Vdso::path, nullptr, MS_BIND, nullptr) == 0;
  if (!has_vdso || ::mkdir(files_directory, 0755) != 0) return false;
  for (const auto& [name, text] : options.files) {
    if (!is_path(name) && !create_file(fmt::format("{}/{}", files_directory, name), text))
      return false;
  }
  for (const auto& [name, real] : options.mounts) {
    const std::string point = fmt::format("{}/{}", files_directory, name);
    if (::mkdir(point.c_str(), 0755) != 0 ||
        ::mount(real.c_str(), point.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0 ||
        !make_read_only(point.c_str()))
      return false;
  }
  set_fixed_time(files_directory);
  return !options.has_disk || (::mkdir(data_directory, 0755) == 0 && mount_empty(data_directory));
}

}  // namespace

bool write_file(const std::string& path, std::string_view text) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT, 0644));
  return file && ::write(file.number(), text.data(), text.size()) == std::ssize(text);
}

void set_fixed_time(const std::string& path) {
  constexpr timespec boot_time{1699913600, 0};  // This value matches /proc/stat.
  const timespec times[] = {boot_time, boot_time};
  ::utimensat(AT_FDCWD, path.c_str(), times, 0);
}

// glibc declares mount_setattr(2) and its struct only since 2.36.
bool make_read_only(const char* path) {
  constexpr std::uint64_t read_only = 1;  // MOUNT_ATTR_RDONLY
  const struct {
    std::uint64_t attr_set, attr_clr, propagation, userns_fd;
  } attributes{read_only, 0, MS_PRIVATE, 0};
  return ::syscall(SYS_mount_setattr, AT_FDCWD, path, AT_RECURSIVE, &attributes,
                   sizeof attributes) == 0;
}

Result<> make_files_private(const MachineOptions& options, std::string_view hosts) {
  if (!make_read_only("/") || !mount_empty(store))
    return refused_by_machine("mount private files", errno);
  // A server has its data directory, and does not write into the project.
  const std::string& own = options.command.directory;
  TRY(make_directories_writable(
      options.command, options.has_disk ? std::vector<std::string>() : foreign_files_in(own),
      store));
  TRY(put_files_at_paths(options));
  if (hide_real_machine(hosts) && mount_empty(store) && add_own_files(options)) return {};
  return refused_by_machine("mount private files", errno);
}

}  // namespace faultline::sim::process
