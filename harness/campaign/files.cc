#include "harness/campaign/files.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <memory>

#include "base/names/printable.h"
#include "base/utf8.h"
#include "harness/campaign/masked_output.h"

namespace faultline::harness {

namespace {

struct CloseFile {
  void operator()(std::FILE* file) const { std::fclose(file); }
};

bool write_file(const std::filesystem::path& path, std::string_view content) {
  return static_cast<bool>(std::ofstream(path, std::ios::binary) << content << std::flush);
}

Result<std::string> read_at_most(const std::string& path, std::size_t mebibytes) {
  const std::unique_ptr<std::FILE, CloseFile> input(std::fopen(path.c_str(), "rb"));
  if (!input)
    return Error(errno == ENOENT ? Errc::not_found : Errc::io_error,
                 path + ": " + std::strerror(errno));

  std::string text;
  std::array<char, 16 * 1024> block{};
  while (const std::size_t count = std::fread(block.data(), 1, block.size(), input.get())) {
    text.append(block.data(), count);
    if (text.size() > mebibytes << 20)
      return Error(Errc::too_large, path + ": this input is larger than the limit of " +
                                        std::to_string(mebibytes) + " MiB");
  }
  if (std::ferror(input.get()) != 0)
    return Error(Errc::io_error, path + ": " + std::strerror(errno));
  return text;
}

}  // namespace

Error unwritable(const std::filesystem::path& path) {
  return Error(Errc::io_error, path.string() + ": cannot be written");
}

bool is_stream(const std::filesystem::path& path) {
  const std::string text = path.string();
  std::error_code ignored;
  return text.starts_with("/dev/std") || text.starts_with("/dev/fd/") ||
         text.starts_with("/proc/self/fd/") || std::filesystem::is_other(path, ignored);
}

std::filesystem::path draft_of(const std::filesystem::path& path) {
  std::error_code ignored;  // If the directories cannot be created, the later write fails.
  std::filesystem::create_directories(path.parent_path(), ignored);
  std::filesystem::path draft = path.parent_path() / (".draft-" + std::to_string(::getpid()));
  // Skip names that exist, because an untrusted folder may contain a symbolic link with this name.
  while (exists(std::filesystem::symlink_status(draft, ignored))) draft += "-";
  return draft;
}

Result<> replace_file(const std::filesystem::path& path, std::string_view content) {
  const std::filesystem::path draft = draft_of(path);
  if (write_file(draft, content) && std::rename(draft.c_str(), path.c_str()) == 0) return {};

  std::error_code ignored;
  std::filesystem::remove(draft, ignored);
  return unwritable(path);
}

Result<> save_text(const std::filesystem::path& path, std::string_view content) {
  std::error_code ignored;
  const std::filesystem::file_status status = std::filesystem::symlink_status(path, ignored);
  const std::string shown = masked_for_output(content);
  if (!exists(status) || is_regular_file(status)) return replace_file(path, shown);
  return write_file(path, shown) ? Result<>() : unwritable(path);
}

Result<std::string> load_text(const std::filesystem::path& path, std::size_t bytes) {
  std::error_code failure;
  const std::size_t size = std::filesystem::file_size(path, failure);
  if (failure) return Error(Errc::io_error, path.string() + ": " + failure.message());
  std::string text(std::min(size, bytes), '\0');
  std::ifstream file(path, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(size - text.size()))
      .read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file) return Error(Errc::io_error, path.string() + ": cannot be read");
  return text;
}

Result<std::string> load_text_in(const std::string& folder, const std::string& name,
                                 std::size_t bytes) {
  return load_text(std::filesystem::path(folder) / name, bytes);
}

Result<std::string> read_whole_input(const std::string& path) { return read_at_most(path, 16); }

Result<std::string> read_stored_file(const std::string& path) { return read_at_most(path, 1024); }

std::string file_name_from(std::string_view name) {
  std::string plain;
  while (!name.empty()) {
    const std::string_view letter =
        name.substr(0, std::max<std::size_t>(utf8_character_bytes(name), 1));
    plain += letter == "/" || printable(letter) != letter ? "-" : letter;
    name.remove_prefix(letter.size());
  }
  return plain;
}

}  // namespace faultline::harness
