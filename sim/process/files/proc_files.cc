#include "sim/process/files/proc_files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <sstream>

#include "sim/process/machine.h"

namespace faultline::sim::process {
namespace {

constexpr std::int64_t used_pages = 16384;
constexpr std::int64_t used_bytes = used_pages * 4096;
constexpr std::size_t real_text_bytes_max = 16384;

std::string real_text(const Descriptor& file) {
  std::string text(real_text_bytes_max, '\0');
  text.resize(static_cast<std::size_t>(
      std::max<ssize_t>(::pread(file.number(), text.data(), text.size(), 0), 0)));
  return text;
}

// Replaces a field of /proc/PID/stat with a constant if it varies between runs. Fields are numbered
// as in proc(5). The rest keep their real values, because the JVM needs the addresses among them.
std::string constant_field(int number, const std::string& real) {
  if (number == 3) return "R";
  if (number == 23) return std::to_string(used_bytes);
  if (number == 24) return std::to_string(used_pages);
  const bool varies = (number >= 10 && number <= 17) || number == 22 || number == 35 ||
                      number == 39 || number == 42;
  return varies ? "0" : real;
}

std::string constant_stat(const std::string& real) {
  std::string text = real.substr(0, real.rfind(')') + 1);
  std::istringstream fields(real.substr(text.size()));
  int number = 3;
  for (std::string field; fields >> field; ++number) text += " " + constant_field(number, field);
  return text + "\n";
}

std::string constant_status(const std::string& real) {
  std::string text;
  std::istringstream lines(real);
  for (std::string line; std::getline(lines, line);) {
    const std::string name = line.substr(0, line.find(':'));
    if (line.ends_with(" kB")) line = fmt::format("{}:\t{:8} kB", name, used_bytes / 1024);
    if (name.ends_with("_ctxt_switches") || name == "Cpus_allowed_list") line = name + ":\t0";
    if (name == "Cpus_allowed") line = name + ":\t1";
    if (name == "SigQ") line = name + ":\t0/1024";
    text += line + "\n";
  }
  return text;
}

std::optional<std::string> constant_text(const std::string& name, const Descriptor& file) {
  if (name == "stat") return constant_stat(real_text(file));
  if (name == "status") return constant_status(real_text(file));
  if (name == "statm") return fmt::format("{0} {0} 0 0 0 0 0\n", used_pages);
  if (name == "io")
    return "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: "
           "0\ncancelled_write_bytes: 0\n";
  if (name == "cgroup") return "0::/\n";
  // The kernel numbers the mounts of the whole machine, so the real text depends on how many other
  // runs are under way.
  if (name == "mountinfo")
    return fmt::format("1 1 0:1 / / rw - tmpfs tmpfs rw\n2 1 0:2 / {} rw - tmpfs tmpfs rw\n",
                       data_directory);
  return std::nullopt;
}

}  // namespace

std::optional<long> read_proc_file(const Tracee& tracee, const Descriptor& file,
                                   std::span<const Region> regions) {
  const std::filesystem::path path = file.path();
  const bool is_of_process = path.string().starts_with("/proc/") && path.parent_path() != "/proc";
  const std::optional<std::string> text =
      is_of_process ? constant_text(path.filename(), file) : std::nullopt;
  if (!text) return std::nullopt;

  const off_t offset = std::clamp<off_t>(::lseek(file.number(), 0, SEEK_CUR), 0, std::ssize(*text));
  const long count =
      tracee.scatter(regions, std::string_view(*text).substr(static_cast<std::size_t>(offset)));
  if (count > 0) ::lseek(file.number(), offset + count, SEEK_SET);
  return count;
}

}  // namespace faultline::sim::process
