#include "sim/process/container/copy_out.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fnmatch.h>
#include <linux/openat2.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <filesystem>
#include <vector>

namespace faultline::sim::process {
namespace {

namespace fs = std::filesystem;

// A link in the path must lead to the container's files, and not to those of the real machine.
Descriptor open_directory_in(const Container& container, const fs::path& directory) {
  open_how how{.flags = O_PATH | O_DIRECTORY | O_CLOEXEC, .mode = 0, .resolve = RESOLVE_IN_ROOT};
  return Descriptor(static_cast<int>(
      ::syscall(SYS_openat2, container.root().number(), directory.c_str(), &how, sizeof how)));
}

void add_files(const fs::directory_entry& entry, std::vector<fs::path>& files) {
  std::error_code ignored;
  const fs::file_status status = entry.symlink_status(ignored);
  if (fs::is_regular_file(status)) files.push_back(entry.path());
  if (!fs::is_directory(status)) return;
  for (const fs::directory_entry& below : fs::directory_iterator(entry.path(), ignored))
    add_files(below, files);
}

}  // namespace

Result<std::size_t> copy_from_container(const Container& container, const std::string& path,
                                        const std::string& target, std::uint64_t bytes_max) {
  std::error_code failure;
  const fs::path directory = fs::current_path(failure) / container.options().command.directory;
  fs::path full = (directory / path).lexically_normal();
  if (!full.has_filename()) full = full.parent_path();
  const Descriptor parent = open_directory_in(container, full.parent_path());
  if (!parent) return std::size_t{0};

  const fs::path from = parent.link();
  std::vector<fs::path> files;
  for (const fs::directory_entry& entry : fs::directory_iterator(from, failure)) {
    if (::fnmatch(full.filename().c_str(), entry.path().filename().c_str(), 0) == 0)
      add_files(entry, files);
  }

  // The copies keep their paths, so that two files of one name do not meet.
  fs::path below = full.parent_path().lexically_relative(directory.lexically_normal());
  if (below.string().starts_with("..")) below = full.parent_path().relative_path();

  std::uint64_t bytes = 0;
  for (const fs::path& file : files) {
    bytes += fs::file_size(file, failure);
    if (!failure && bytes > bytes_max)
      return Error(Errc::too_large, fmt::format("{} has more than {} MiB", path, bytes_max >> 20));

    const fs::path copy = (target / below / file.lexically_relative(from)).lexically_normal();
    fs::create_directories(copy.parent_path(), failure);
    if (!fs::copy_file(file, copy, fs::copy_options::overwrite_existing, failure))
      return Error(Errc::io_error, fmt::format("{}: {}", copy.string(), failure.message()));
  }
  return files.size();
}

}  // namespace faultline::sim::process
