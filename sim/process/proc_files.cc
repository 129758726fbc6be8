#include "sim/process/proc_files.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <sstream>

namespace faultline::sim::process {
namespace {

constexpr const char* pages = "16384";

// The fields have the numbers of proc(5). The JVM needs the addresses among the others.
std::string constant_field(int number, const std::string& real) {
  if (number == 3) return "R";
  if (number == 23) return "67108864";
  if (number == 24) return pages;
  const bool varies = (number >= 10 && number <= 17) || number == 22 || number == 35 || number == 39 || number == 42;
  return varies ? "0" : real;
}

std::string constant_stat(const Descriptor& file) {
  std::string real(4096, '\0');
  real.resize(static_cast<std::size_t>(std::max<ssize_t>(::pread(file.number(), real.data(), real.size(), 0), 0)));
  std::string text = real.substr(0, real.rfind(')') + 1);
  std::istringstream fields(real.substr(text.size()));
  int number = 3;
  for (std::string field; fields >> field; ++number) text += " " + constant_field(number, field);
  return text + "\n";
}

}  // namespace

std::optional<long> read_usage(const Tracee& tracee, const Descriptor& file) {
  std::error_code ignored;
  const std::filesystem::path path = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(file.number()), ignored);
  const bool is_of_process = path.string().starts_with("/proc/") && path.parent_path() != "/proc";
  if (!is_of_process || (path.filename() != "stat" && path.filename() != "statm")) return std::nullopt;
  const std::string text = path.filename() == "stat" ? constant_stat(file) : std::string(pages) + " " + pages + " 0 0 0 0 0\n";
  const std::vector<iovec> buffers = tracee.buffers();
  const auto offset = static_cast<std::size_t>(::lseek(file.number(), 0, SEEK_CUR));
  if (buffers.empty() || offset >= text.size()) return 0;
  const std::size_t count = std::min(buffers[0].iov_len, text.size() - offset);
  if (!tracee.write(reinterpret_cast<Address>(buffers[0].iov_base), text.data() + offset, count)) return -EFAULT;
  ::lseek(file.number(), static_cast<off_t>(offset + count), SEEK_SET);
  return static_cast<long>(count);
}

}  // namespace faultline::sim::process
