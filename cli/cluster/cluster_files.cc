#include "cli/cluster/cluster_files.h"

#include <fcntl.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "harness/campaign/private_files.h"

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
  if (harness::write_private_file(beside, text)) {
    std::filesystem::rename(beside, path, error);
    if (!error) return {};
  }
  std::filesystem::remove(beside, error);
  if (overwrite_in_place(path, text)) return {};
  return Error(Errc::io_error, "cannot write " + path);
}

void make_cluster_private(const std::string& directory) {
  namespace fs = std::filesystem;
  static const RE2 own_name(
      R"(node-\d+|cluster\.(json|key)|ca\.(key|pem)|(client|java)\.properties|lock|)"
      R"(proxy\.(log|revision))");
  std::error_code error;
  bool has_other_files = false;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, error)) {
    const std::string name = entry.path().filename();
    if (!RE2::FullMatch(name, own_name)) {
      has_other_files = true;
      continue;
    }
    harness::make_private(entry.path());
    for (const char* file : {"server.properties", "zoo.cfg", "log", "data"})
      harness::make_private(entry.path() / file);
  }
  // Other users may need a folder that has more than the cluster, or that is shared like /tmp.
  const fs::path folder = fs::canonical(directory, error);
  const bool is_shared =
      (fs::status(folder, error).permissions() & fs::perms::sticky_bit) != fs::perms::none;
  if (!has_other_files && !is_shared) harness::make_private(folder);
}

void keep_room_in_log(const std::string& path) {
  constexpr off_t room_bytes = 64 << 10;
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return;
  static_cast<void>(fallocate(file, FALLOC_FL_KEEP_SIZE, lseek(file, 0, SEEK_END), room_bytes));
  close(file);
}

}  // namespace faultline::cli
