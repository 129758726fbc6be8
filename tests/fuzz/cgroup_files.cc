// Treats the bytes before the first zero as /proc/self/cgroup, and the others as every file of the
// groups. A limit must be positive, and no file outside the mounted groups may be read.
#include <string>
#include <string_view>

#include "base/check.h"
#include "runtime/asio/cgroup.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::size_t zero = text.find('\0');
  const faultline::CgroupLimits limits =
      faultline::read_cgroup_limits([&](const std::string& path) {
        if (path == "/proc/self/cgroup") return std::string(text.substr(0, zero));
        ENSURE(path.starts_with("/sys/fs/cgroup/"));
        ENSURE(path.find("/../") == std::string::npos);
        return std::string(text.substr(zero + 1));
      });
  ENSURE(limits.memory_bytes.value_or(1) > 0);
  ENSURE(limits.cores.value_or(1) > 0);
  return 0;
}
