// Tests how the files of control groups become limits.
#include "runtime/asio/cgroup.h"

#include <map>
#include <string>

#include "catch2.h"

using namespace faultline;

namespace {

CgroupLimits limits_in(const std::string& groups, std::map<std::string, std::string> files) {
  return read_cgroup_limits([&](const std::string& path) {
    return path == "/proc/self/cgroup" ? groups : files[path.substr(sizeof("/sys/fs/cgroup"))];
  });
}

}  // namespace

TEST_CASE("cgroup: the lowest limit of a group and its ancestors holds") {
  CHECK(limits_in("0::/a/b:c\n", {{"a/b:c/memory.max", "max\n"},
                                  {"a/b:c/memory.high", "900\n"},
                                  {"a/b:c/cpu.max", "400000 100000\n"},
                                  {"a/memory.max", "1000\n"},
                                  {"a/cpu.max", "150000 100000\n"},
                                  {"other/memory.max", "1\n"}}) == CgroupLimits{900, 2});
  CHECK(limits_in("0::/\n", {{"memory.max", "5\n"}, {"cpu.max", "max 100000\n"}}) ==
        CgroupLimits{5, std::nullopt});
}

TEST_CASE("cgroup: a container of version 1 finds its limits under the host's path") {
  const std::string groups = "5:cpuset:/x\n4:memory:/docker/1\n3:cpu,cpuacct:/docker/1\n0::/\n";
  CHECK(limits_in(groups, {{"memory/memory.limit_in_bytes", "700\n"},
                           {"cpu/cpu.cfs_quota_us", "50000\n"},
                           {"cpu/cpu.cfs_period_us", "100000\n"}}) == CgroupLimits{700, 1});
  CHECK(limits_in(groups, {{"memory/memory.stat", "cache 1\nhierarchical_memory_limit 600\n"}})
            .memory_bytes == 600);
}

TEST_CASE("cgroup: there is no limit without files, or with the kernel's words for none") {
  CHECK(limits_in("", {{"memory.max", "5\n"}}) == CgroupLimits{});
  CHECK(limits_in("0::/../elsewhere\n", {{"memory.max", "5\n"}}) == CgroupLimits{});
  CHECK(limits_in("2:memory:/\n1:cpu:/\n",
                  {{"memory/memory.limit_in_bytes", "9223372036854771712\n"},
                   {"cpu/cpu.cfs_quota_us", "-1\n"},
                   {"cpu/cpu.cfs_period_us", "100000\n"}}) == CgroupLimits{});
}
