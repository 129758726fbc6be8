#include "cli/cluster/cluster_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace faultline::cli {
namespace {

bool put_text(const std::string& path, std::ios::openmode mode, const std::string& text) {
  std::ofstream file(path, mode);
  file << text;
  file.close();
  return !file.fail();
}

// The file is first extended with spaces, so that a full disk cannot leave the new text half
// written.
bool overwrite_in_place(const std::string& path, std::string text) {
  std::error_code error;
  const std::size_t old_size = std::filesystem::file_size(path, error);
  if (error) return false;
  text.resize(std::max(text.size(), old_size), ' ');
  return put_text(path, std::ios::app, std::string(text.size() - old_size, ' ')) &&
         put_text(path, std::ios::in, text);
}

}  // namespace

Result<> write_small_file(const std::string& path, const std::string& text) {
  const std::string beside = path + ".new";
  std::error_code error;
  if (put_text(beside, std::ios::trunc, text)) {
    std::filesystem::rename(beside, path, error);
    if (!error) return {};
  }
  std::filesystem::remove(beside, error);
  if (overwrite_in_place(path, text)) return {};
  return Error(Errc::io_error, "cannot write " + path);
}

void keep_room_in_log(const std::string& path) {
  constexpr off_t room_bytes = 64 << 10;
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
  if (file < 0) return;
  static_cast<void>(fallocate(file, FALLOC_FL_KEEP_SIZE, lseek(file, 0, SEEK_END), room_bytes));
  close(file);
}

}  // namespace faultline::cli
