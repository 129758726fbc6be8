#include "harness/campaign/private_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <iterator>

namespace faultline::harness {

Result<> create_private_folder(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::path folder = std::filesystem::absolute(path, error);
  while (folder.has_relative_path() && (!folder.has_filename() || folder.filename() == "."))
    folder = folder.parent_path();
  if (!error) std::filesystem::create_directories(folder.parent_path(), error);
  if (!error && ::mkdir(folder.c_str(), 0700) != 0) error.assign(errno, std::generic_category());

  std::error_code ignored;
  if (!error || std::filesystem::is_directory(folder, ignored)) return {};
  return Error(Errc::io_error, path.string() + ": " + error.message());
}

Result<> write_private_file(const std::filesystem::path& path, std::string_view text) {
  ::unlink(path.c_str());
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  const bool is_written = file >= 0 && ::write(file, text.data(), text.size()) == std::ssize(text);
  if (file >= 0 && ::close(file) == 0 && is_written) return {};
  ::unlink(path.c_str());
  return Error(Errc::io_error, "cannot write " + path.string());
}

void make_private(const std::filesystem::path& path) {
  struct stat status{};
  if (::lstat(path.c_str(), &status) != 0 || S_ISLNK(status.st_mode)) return;
  if ((status.st_mode & 0077) != 0) ::chmod(path.c_str(), status.st_mode & 0700);
}

}  // namespace faultline::harness
