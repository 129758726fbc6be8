#include "campaign/files.h"

#include <algorithm>
#include <fstream>

namespace faultline::campaign {

Result<> save_text(const std::filesystem::path& path, std::string_view content) {
  std::error_code ignored;  // the write fails then
  std::filesystem::create_directories(path.parent_path(), ignored);
  std::ofstream file(path, std::ios::binary);
  file << content << std::flush;
  if (!file) return Error(Errc::io_error, path.string() + ": cannot be written");
  return {};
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

}  // namespace faultline::campaign
