#include "harness/campaign/files.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>

namespace faultline::harness {

namespace {

std::filesystem::path draft_in(const std::filesystem::path& folder) {
  std::error_code ignored;  // the write fails then
  std::filesystem::create_directories(folder, ignored);
  return folder / (".draft-" + std::to_string(::getpid()));
}

bool write_file(const std::filesystem::path& path, std::string_view content) {
  return static_cast<bool>(std::ofstream(path, std::ios::binary) << content << std::flush);
}

Error unwritable(const std::filesystem::path& path) { return Error(Errc::io_error, path.string() + ": cannot be written"); }

}  // namespace

Result<> prepare_folder(const std::filesystem::path& folder) {
  const std::filesystem::path draft = draft_in(folder);
  std::error_code ignored;
  return write_file(draft, "") && std::filesystem::remove(draft, ignored) ? Result<>() : unwritable(folder);
}

Result<> save_text(const std::filesystem::path& path, std::string_view content) {
  std::error_code ignored;
  const std::filesystem::file_status status = std::filesystem::symlink_status(path, ignored);
  if (exists(status) && !is_regular_file(status))
    return write_file(path, content) ? Result<>() : unwritable(path);  // /dev/stdout
  const std::filesystem::path draft = draft_in(path.parent_path());
  if (write_file(draft, content) && std::rename(draft.c_str(), path.c_str()) == 0) return {};
  std::filesystem::remove(draft, ignored);
  return unwritable(path);
}

Result<std::string> load_text(const std::filesystem::path& path, std::size_t bytes) {
  std::error_code failure;
  const std::size_t size = std::filesystem::file_size(path, failure);
  if (failure) return Error(Errc::io_error, path.string() + ": " + failure.message());
  std::string text(std::min(size, bytes), '\0');
  std::ifstream file(path, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(size - text.size())).read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file) return Error(Errc::io_error, path.string() + ": cannot be read");
  return text;
}

Result<std::string> load_text_in(const std::string& folder, const std::string& name, std::size_t bytes) {
  return load_text(std::filesystem::path(folder) / name, bytes);
}

}  // namespace faultline::harness
