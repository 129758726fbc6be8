#include "sim/process/files/mapped_parts.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>

namespace faultline::sim::process {
namespace {

// No file of the simulated disk is that long.
constexpr std::uint64_t guard_offset = std::uint64_t{1} << 50;

std::string proc_path_of(const Thread& thread, const char* name) {
  return "/proc/" + std::to_string(thread.tracee.id()) + "/" + name;
}

// Returns the flags of each descriptor that the process has for the file, by its number.
std::map<long, int> descriptors_of(const Thread& thread, const MappedPart& part) {
  std::map<long, int> found;
  std::error_code ignored;
  for (const auto& entry :
       std::filesystem::directory_iterator(proc_path_of(thread, "fd"), ignored)) {
    const long number = std::stol(entry.path().filename());
    const Descriptor file = thread.process->borrow(number);
    const struct stat status = file.status();
    if (status.st_dev == part.device && status.st_ino == part.inode)
      found[number] = ::fcntl(file.number(), F_GETFL);
  }
  return found;
}

}  // namespace

// The format is that of proc_pid_maps(5).
std::vector<MappedPart> mapped_parts(const Thread& thread, Address address, std::size_t size) {
  std::vector<MappedPart> parts;
  std::ifstream lines(proc_path_of(thread, "maps"));
  for (std::string line; std::getline(lines, line);) {
    Address low = 0;
    Address high = 0;
    char mode[4] = {};
    std::uint64_t offset = 0;
    unsigned device_major = 0;
    unsigned device_minor = 0;
    ino_t inode = 0;
    int path_begin = 0;
    if (std::sscanf(line.c_str(), "%lx-%lx %4c %lx %x:%x %lu %n", &low, &high, mode, &offset,
                    &device_major, &device_minor, &inode, &path_begin) != 7)
      continue;
    if (low >= address + size) break;
    if (high <= address || inode == 0) continue;

    const bool is_guard = offset >= guard_offset;
    if (is_guard) offset -= guard_offset;
    parts.push_back({.device = makedev(device_major, device_minor),
                     .inode = inode,
                     .path = line.substr(static_cast<std::size_t>(path_begin)),
                     .address = std::max(low, address),
                     .protection = (mode[0] == 'r' ? PROT_READ : 0) |
                                   (mode[1] == 'w' ? PROT_WRITE : 0) |
                                   (mode[2] == 'x' ? PROT_EXEC : 0),
                     .is_shared = mode[3] == 's',
                     .is_guard = is_guard,
                     .begin = offset + (std::max(low, address) - low),
                     .end = offset + (std::min(high, address + size) - low)});
  }
  return parts;
}

void map_again(Thread& thread, const MappedPart& part, int access) {
  const auto map = [&](long file) {
    thread.tracee.call(SYS_mmap, part.address, part.end - part.begin, part.protection,
                       MAP_FIXED | (part.is_shared ? MAP_SHARED : MAP_PRIVATE), file,
                       part.begin + (part.is_guard ? guard_offset : 0));
  };
  const std::map<long, int> own = descriptors_of(thread, part);
  for (const auto& [number, flags] : own) {
    const int mode = flags & (O_ACCMODE | O_PATH);
    if (mode == O_RDWR || mode == access) return map(number);
  }

  const Address path = thread.process->scratch();
  thread.tracee.write(path, part.path.c_str(), part.path.size() + 1);
  const long file = thread.tracee.call(SYS_openat, AT_FDCWD, path, access | O_CLOEXEC);
  if (file < 0) return;
  map(file);
  // To close any descriptor of a file releases the record locks that the others hold (fcntl(2)).
  if (own.empty()) thread.tracee.call(SYS_close, file);
}

}  // namespace faultline::sim::process
