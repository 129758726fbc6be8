#include "cli/node/volumes.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <filesystem>

#include "base/text.h"
#include "broker/config/startup/setting_list.h"
#include "cli/node/server_process.h"

namespace faultline::cli {
namespace {

bool is_below(const std::string& path, const std::string& folder) {
  return path == folder || path.starts_with(folder + "/");
}

}  // namespace

std::vector<std::string> volumes_in(std::string_view mountinfo) {
  // ID PARENT DEVICE ROOT MOUNT-POINT OPTIONS [TAGS] - TYPE SOURCE OPTIONS
  static const RE2 writable(R"(\S+ \S+ \S+ (\S+) (\S+) rw\S* (?:\S+ )*?- (\S+) .*)");
  // Docker and Podman name an anonymous volume with 64 random digits.
  static const RE2 anonymous(".*/[0-9a-f]{64}/_data");
  std::vector<std::string> volumes;
  for (const std::string_view line : list_items(mountinfo, "\n")) {
    std::string root;
    std::string point;
    std::string type;
    if (!RE2::FullMatch(std::string(line), writable, &root, &point, &type)) continue;
    const bool is_of_engine =
        point == "/" || std::ranges::any_of(list_items("/proc,/sys,/dev,/run"), [&](auto folder) {
          return is_below(point, std::string(folder));
        });
    if (!is_of_engine && type != "tmpfs" && !RE2::FullMatch(root, anonymous))
      volumes.push_back(startup::replaced(point, "\\040", " "));
  }
  return volumes;
}

void report_data_directories(std::string_view command, const std::string& log_format,
                             const std::vector<std::string>& directories) {
  std::error_code ignored;
  const Result<std::string> mountinfo = read_file("/proc/self/mountinfo");
  std::vector<std::string> volumes = volumes_in(mountinfo ? *mountinfo : "");
  // Engines also mount single files, such as /etc/hosts.
  std::erase_if(volumes, [&](auto& one) { return !std::filesystem::is_directory(one, ignored); });

  for (const std::string& directory : directories) {
    const std::string path = std::filesystem::weakly_canonical(directory, ignored);
    print_message(command, log_format, TraceLevel::notice, "data directory: " + path);
    const auto has_data = [&](const std::string& volume) { return is_below(path, volume); };
    if (volumes.empty() || std::ranges::any_of(volumes, has_data)) continue;
    print_message(command, log_format, TraceLevel::warning,
                  fmt::format("{} is on none of the mounted volumes ({}), so the data may go with "
                              "the container. To use a volume, set KAFKA_LOG_DIRS",
                              path, fmt::join(volumes, ", ")));
  }
}

}  // namespace faultline::cli
