// Reads the limits that a process's control groups set, as a container's engine or systemd does.
//
// A group is bound by its own limits and by those of its ancestors. Without a cgroup namespace, a
// container sees the host's path of its group, but has only that group mounted. The walk to the
// root finds its limits in that case too.
//
// Source: the kernel's admin-guide/cgroup-v2.rst, cgroup-v1/memory.rst and scheduler/sched-bwc.rst.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace faultline {

struct CgroupLimits {
  std::optional<std::int64_t> memory_bytes;
  std::optional<std::int64_t> cores;  // The quota of processor time, rounded up.

  bool operator==(const CgroupLimits&) const = default;
};

/// `read` returns the text of a file, which is empty if the file cannot be read.
CgroupLimits read_cgroup_limits(const std::function<std::string(const std::string& path)>& read);

}  // namespace faultline
