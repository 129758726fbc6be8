#include "sim/process/container/users.h"

#include <fmt/format.h>
#include <pwd.h>

#include <fstream>

#include "sim/process/container/facilities.h"
#include "sim/process/container/private_files.h"

namespace faultline::sim::process {
namespace {

// Maps each id of this process's own namespace to itself.
std::string identity_map(const std::string& file) {
  std::string text;
  std::ifstream own("/proc/self/" + file);
  for (std::uint64_t first = 0, outside = 0, count = 0; own >> first >> outside >> count;)
    text += fmt::format("{0} {0} {1}\n", first, count);
  return text;
}

}  // namespace

Result<> map_users(pid_t child, const std::string& user) {
  const passwd* named = user.empty() ? nullptr : ::getpwnam(user.c_str());
  if (named == nullptr && !user.empty())
    return Error(Errc::not_found,
                 "this machine has no user '" + user + "'; most servers also run as 'nobody'");

  const std::string folder = fmt::format("/proc/{}/", child);
  const auto map = [&](const std::string& file, id_t inside, id_t outside) {
    if (named == nullptr && write_file(folder + file, identity_map(file))) return true;
    write_file(folder + "setgroups", "deny");
    return write_file(folder + file, fmt::format("{} {} 1", inside, outside));
  };
  const bool is_mapped =
      map("uid_map", named != nullptr ? named->pw_uid : ::geteuid(), ::geteuid()) &&
      map("gid_map", named != nullptr ? named->pw_gid : ::getegid(), ::getegid());
  return is_mapped ? Result<>() : refused_by_machine("map its user into a namespace", errno);
}

}  // namespace faultline::sim::process
