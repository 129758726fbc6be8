#include "runtime/asio/cgroup.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/text.h"

namespace faultline {
namespace {

using Limit = std::optional<std::int64_t>;

/// Version 2 writes "max" for no limit. Version 1 writes -1, or a number near the largest one.
Limit limit_in_word(std::string_view text, std::size_t index = 0) {
  constexpr std::int64_t unlimited_from = std::int64_t{1} << 62;
  const std::vector<std::string_view> words = list_items(text, " \n");
  if (index >= words.size()) return std::nullopt;
  const Limit number = integer_value<std::int64_t>(words[index]);
  return number && *number > 0 && *number < unlimited_from ? number : std::nullopt;
}

Limit cores_of_quota(Limit quota_us, Limit period_us) {
  if (!quota_us || !period_us) return std::nullopt;
  return (*quota_us + *period_us - 1) / *period_us;
}

void tighten(Limit& limit, Limit other) {
  if (other) limit = std::min(limit.value_or(*other), *other);
}

/// Returns the folders of the process's group for `controller` and of its ancestors. The empty
/// name selects version 2. `groups` has lines of ID:CONTROLLERS:PATH.
std::vector<std::string> cgroup_folders(std::string_view groups, const std::string& controller) {
  for (std::string_view line : list_items(groups, "\n")) {
    line.remove_prefix(line.find(':') + 1);
    const std::size_t colon = line.find(':');
    if (colon == std::string_view::npos) continue;
    const bool matches =
        controller.empty() ? colon == 0
                           : std::ranges::count(list_items(line.substr(0, colon)), controller) > 0;
    if (!matches) continue;

    std::vector<std::string> folders{"/sys/fs/cgroup/" + controller};
    if (!controller.empty()) folders.back() += '/';
    for (const std::string_view name : list_items(line.substr(colon + 1), "/")) {
      // The process is outside the cgroup namespace, so no mounted group is its own.
      if (name == "..") return {};
      if (!name.empty()) folders.push_back(folders.back() + std::string(name) + '/');
    }
    return folders;
  }
  return {};
}

}  // namespace

CgroupLimits read_cgroup_limits(const std::function<std::string(const std::string& path)>& read) {
  const std::string groups = read("/proc/self/cgroup");
  CgroupLimits limits;
  for (const std::string& folder : cgroup_folders(groups, "")) {
    tighten(limits.memory_bytes, limit_in_word(read(folder + "memory.max")));
    tighten(limits.memory_bytes, limit_in_word(read(folder + "memory.high")));
    const std::string quota = read(folder + "cpu.max");
    tighten(limits.cores, cores_of_quota(limit_in_word(quota), limit_in_word(quota, 1)));
  }

  for (const std::string& folder : cgroup_folders(groups, "memory")) {
    tighten(limits.memory_bytes, limit_in_word(read(folder + "memory.limit_in_bytes")));
    // This line also covers the ancestors that are not mounted.
    const std::string statistics = read(folder + "memory.stat");
    for (const std::string_view line : list_items(statistics, "\n")) {
      if (line.starts_with("hierarchical_memory_limit "))
        tighten(limits.memory_bytes, limit_in_word(line, 1));
    }
  }

  for (const std::string& folder : cgroup_folders(groups, "cpu")) {
    const Limit quota_us = limit_in_word(read(folder + "cpu.cfs_quota_us"));
    const Limit period_us = limit_in_word(read(folder + "cpu.cfs_period_us"));
    tighten(limits.cores, cores_of_quota(quota_us, period_us));
  }
  return limits;
}

}  // namespace faultline
