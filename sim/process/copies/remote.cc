#include "sim/process/copies/remote.h"

#include <fmt/format.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "sim/process/calls/call_table.h"
#include "sim/process/files/paths.h"

namespace faultline::sim::process {

Result<long> Remote::checked(long number, long result) {
  if (result >= 0) return result;
  return not_copied(fmt::format("{} has failed in its copy ({})", name_of_call(number),
                                std::strerror(static_cast<int>(-result))));
}

Address Remote::put_text(const std::string& text) const {
  tracee().write(scratch(), text.c_str(), text.size() + 1);
  return scratch();
}

std::string Remote::proc_path(const std::string& name) const {
  return fmt::format("/proc/{}/{}", tracee().id(), name);
}

Descriptor Remote::proc_file(const std::string& name) const {
  return Descriptor(::open(proc_path(name).c_str(), O_RDONLY | O_CLOEXEC));
}

std::string Remote::proc_text(const std::string& name) const {
  std::ostringstream text;
  text << std::ifstream(proc_path(name)).rdbuf();
  return std::move(text).str();
}

std::string Remote::proc_link(const std::string& name) const {
  std::error_code ignored;
  return std::filesystem::read_symlink(proc_path(name), ignored);
}

// Other kinds of file get their times when a container is made.
FileVersion Remote::version_of(const std::string& path) const {
  const struct stat status = find_file(container_, path).status();
  if (!S_ISREG(status.st_mode) || status.st_size == 0) return {path, status.st_dev, status.st_ino};
  return {path, status.st_dev, status.st_ino, status.st_size, status.st_mtime};
}

Result<long> Remote::open(const FileVersion& file, int flags, FileIds& ids) const {
  const FileVersion present = version_of(file.path);
  if (present.size != file.size || present.modified != file.modified)
    return not_copied(file.path + " has changed");
  ids.devices[present.device] = file.device;
  ids.inodes[{present.device, present.inode}] = file.inode;
  return call(SYS_openat, AT_FDCWD, put_text(file.path), flags | O_NOCTTY);
}

std::uint64_t number_after(std::string_view label, const std::string& text, int base) {
  const std::size_t at = text.find(label);
  return at == std::string::npos ? 0 : std::strtoull(&text[at + label.size()], nullptr, base);
}

}  // namespace faultline::sim::process
