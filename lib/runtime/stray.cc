#include "runtime/stray.h"

#include "base/text.h"
#include "runtime/erase.h"

namespace faultline {
namespace {

constexpr TracePoint stray_kept{"disk.stray", TraceLevel::warning};

constexpr std::string_view stray_prefix = "stray~";  // No topic name contains a '~'.
// Linux allows 255 bytes in a name. The prefix and the number need the rest.
constexpr std::size_t former_name_bytes_max = 235;

}  // namespace

std::optional<std::string_view> former_name_of_stray(std::string_view name) {
  if (!name.starts_with(stray_prefix)) return std::nullopt;
  name.remove_prefix(stray_prefix.size());
  const std::size_t mark = name.rfind('~');
  if (mark == std::string_view::npos || !integer_value<std::uint32_t>(name.substr(mark + 1)))
    return std::nullopt;
  return name.substr(0, mark);
}

// The end is kept, because that is where a partition's index is.
std::string_view name_in_stray(std::string_view name) {
  return name.substr(name.size() - std::min(name.size(), former_name_bytes_max));
}

Result<std::string> rename_to_stray(Disk& disk, std::string_view path, Time deadline) {
  const std::size_t name_at = path.rfind('/') + 1;
  const std::string stem = std::string(path.substr(0, name_at)) + std::string(stray_prefix) +
                           std::string(name_in_stray(path.substr(name_at))) + "~";
  for (std::uint32_t number = 1;; ++number) {
    std::string stray = stem + std::to_string(number);
    const Result<> renamed = rename_to_free_name(disk, path, stray, deadline);
    if (!renamed && renamed.error() == Errc::already_exists) continue;
    TRY(renamed);
    TRY(disk.sync_dir(parent_path(path), deadline));
    return stray;
  }
}

Result<std::uint64_t> bytes_below(Disk& disk, std::string_view path, Time deadline) {
  const Result<std::vector<DirectoryEntry>> entries = disk.list(path, deadline);
  if (!entries) {
    const Result<std::unique_ptr<File>> file = disk.open(path, OpenMode::read, deadline);
    const Result<std::uint64_t> bytes = file ? (*file)->size() : file.error();
    return bytes || bytes.error() == Errc::cancelled ? bytes : std::uint64_t{0};
  }

  std::uint64_t bytes = 0;
  for (const DirectoryEntry& entry : *entries) {
    if (!entry.is_link)
      bytes += TRY(bytes_below(disk, std::string(path) + "/" + entry.name, deadline));
  }
  return bytes;
}

void warn_of_stray(Trace& trace, std::string_view path, std::uint64_t bytes, std::string_view why) {
  trace.emit(stray_kept, {{"path", path},
                          {"bytes", bytes},
                          {"why", why},
                          {"effect", "it is kept, and not used"},
                          {"fix",
                           "read it with `faultline stray print`; if you do not need it, "
                           "free its space with `faultline stray remove`"}});
}

Result<std::string> set_aside(Disk& disk, Trace& trace, std::string_view path, std::string_view why,
                              Time deadline) {
  std::string stray = TRY(rename_to_stray(disk, path, deadline));
  warn_of_stray(trace, stray, TRY(bytes_below(disk, stray, deadline)), why);
  return stray;
}

}  // namespace faultline
