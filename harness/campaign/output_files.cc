#include "harness/campaign/output_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "base/random.h"
#include "base/text.h"
#include "harness/campaign/files.h"
#include "harness/campaign/masked_output.h"

namespace faultline::harness {
namespace {

constexpr std::string_view list_name = ".faultline-files";
constexpr std::string_view any_content = "*";

// Serialises updates to a folder's `.faultline-files` list, because several workers may write there
// at once.
class FolderLock {
 public:
  explicit FolderLock(const std::filesystem::path& folder)
      : descriptor_(::open(folder.c_str(), O_RDONLY | O_CLOEXEC)) {
    ::flock(descriptor_, LOCK_EX);
  }
  ~FolderLock() { ::close(descriptor_); }
  FolderLock(const FolderLock&) = delete;
  FolderLock& operator=(const FolderLock&) = delete;

 private:
  const int descriptor_;
};

std::filesystem::path folder_of_output(const std::filesystem::path& path) {
  return path.has_parent_path() ? path.parent_path() : ".";
}

std::string text_or_nothing(const std::filesystem::path& path) {
  Result<std::string> text = load_text(path);
  return text ? *std::move(text) : std::string();
}

/// Hashes the file's content, or only its last 16 MiB if it is longer.
std::string content_hash(const std::filesystem::path& path) {
  return fmt::format("{:016x}", hash_text(text_or_nothing(path)));
}

std::string list_entry(std::string_view hash, const std::filesystem::path& path) {
  return fmt::format("{} {}", hash, path.filename().string());
}

std::vector<std::string> list_entries(const std::filesystem::path& folder) {
  const std::string text = text_or_nothing(folder / list_name);
  std::vector<std::string> entries;
  for (const std::string_view line : list_items(text, "\n")) {
    if (!line.empty()) entries.emplace_back(line);
  }
  return entries;
}

bool belongs_to_user(const std::filesystem::path& path) {
  std::error_code ignored;
  const std::filesystem::file_status status = std::filesystem::symlink_status(path, ignored);
  if (!exists(status)) return false;
  if (!is_regular_file(status)) return true;
  return !std::filesystem::is_empty(path, ignored) && !is_own_output(path);
}

// Records the file's new hash before the file is replaced. The old hash stays in the list too, in
// case the process is killed between the two steps.
Result<> add_to_list(const std::filesystem::path& path, std::string_view hash) {
  const std::filesystem::path folder = folder_of_output(path);
  const std::string old_entry = list_entry(content_hash(path), path);
  std::string text = list_entry(hash, path) + "\n";
  for (const std::string& entry : list_entries(folder)) {
    const bool is_of_path = entry.substr(entry.find(' ') + 1) == path.filename().string();
    if (!is_of_path || entry == old_entry) text += entry + "\n";
  }
  return replace_file(folder / list_name, text);
}

Result<> put_in_place(const std::filesystem::path& draft, const std::filesystem::path& path,
                      std::string_view hash) {
  const FolderLock lock(folder_of_output(path));
  TRY(check_output(path));
  TRY(add_to_list(path, hash));
  return std::rename(draft.c_str(), path.c_str()) == 0 ? Result<>() : unwritable(path);
}

Result<> write_to(const std::filesystem::path& file,
                  const std::function<Result<>(std::ostream&)>& write,
                  const std::filesystem::path& name_in_errors) {
  std::ofstream stream(file, std::ios::binary);
  if (stream) TRY(write_masked(stream, write));
  return stream.flush() ? Result<>() : unwritable(name_in_errors);
}

std::function<Result<>(std::ostream&)> writer_of(std::string_view content) {
  return [content](std::ostream& stream) {
    stream << content;
    return Result<>();
  };
}

}  // namespace

Result<> check_output(const std::filesystem::path& path) {
  if (!belongs_to_user(path)) return {};
  return Error(Errc::already_exists, path.string() +
                                         " was not written by Faultline, or was changed since, so "
                                         "it is not overwritten. Move it, or give another --out");
}

Result<> prepare_folder(const std::filesystem::path& folder,
                        const std::vector<std::string>& names) {
  const std::filesystem::path draft = draft_of(folder / list_name);
  std::error_code ignored;
  if (!std::ofstream(draft) || !std::filesystem::remove(draft, ignored)) return unwritable(folder);

  for (const std::string& name : names) TRY(check_output(folder / name));
  return {};
}

Result<> write_output(const std::filesystem::path& path,
                      const std::function<Result<>(std::ostream&)>& write) {
  TRY(check_output(path));

  const std::filesystem::path draft = draft_of(path);
  Result<> written = write_to(draft, write, path);
  if (written) written = put_in_place(draft, path, content_hash(draft));

  std::error_code ignored;
  std::filesystem::remove(draft, ignored);
  return written;
}

Result<> save_output(const std::filesystem::path& path, std::string_view content) {
  return write_output(path, writer_of(content));
}

Result<> write_named_output(const std::filesystem::path& path,
                            const std::function<Result<>(std::ostream&)>& write) {
  return is_stream(path) ? write_to(path, write, path) : write_output(path, write);
}

Result<> save_named_output(const std::filesystem::path& path, std::string_view content) {
  return write_named_output(path, writer_of(content));
}

Result<> start_output_log(const std::filesystem::path& path) {
  TRY(save_output(path, ""));
  const FolderLock lock(folder_of_output(path));
  return add_to_list(path, any_content);
}

bool is_own_output(const std::filesystem::path& path) {
  std::error_code ignored;
  if (!is_regular_file(std::filesystem::symlink_status(path, ignored))) return false;

  const std::vector<std::string> entries = list_entries(folder_of_output(path));
  const auto is_listed = [&](std::string_view hash) {
    return std::ranges::count(entries, list_entry(hash, path)) > 0;
  };
  return is_listed(any_content) || is_listed(content_hash(path));
}

void remove_output(const std::filesystem::path& path) {
  std::error_code ignored;
  if (is_own_output(path)) std::filesystem::remove(path, ignored);
}

Result<> move_output(const std::filesystem::path& from, const std::filesystem::path& to) {
  TRY(prepare_folder(folder_of_output(to)));
  return put_in_place(from, to, content_hash(from));
}

void remove_folder_without_outputs(const std::filesystem::path& folder) {
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored)) {
    if (!is_list_of_outputs(entry.path())) return;
  }
  if (::unlink((folder / list_name).c_str()) == 0) ::rmdir(folder.c_str());
}

bool is_list_of_outputs(const std::filesystem::path& path) { return path.filename() == list_name; }

}  // namespace faultline::harness
