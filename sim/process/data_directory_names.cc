// The names in the data directory: the calls that change them, and the copy that a program finds when it starts.
#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <filesystem>

#include "sim/process/data_directory.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t restored_bytes = 64 << 10;  // at a time
constexpr std::size_t page_bytes = 4096;
constexpr Duration retry_pause = 100ms;
constexpr Duration retries_timeout = 2s;

std::string below(const std::string& directory, const std::string& name) {
  return directory.empty() ? name : directory + "/" + name;
}

// An error that a fault has caused. The kernel finds the others by itself, with the right errno.
bool is_of_disk(const Error& error) { return error == Errc::io_error || error == Errc::no_space || error == Errc::read_only; }

}  // namespace

Result<> DataDirectory::restore() {
  retries_end_ = env_.clock.now() + retries_timeout;
  return restore_directory("");
}

Result<> DataDirectory::restore_directory(const std::string& path) {
  namespace fs = std::filesystem;
  Result<std::vector<DirectoryEntry>> entries = env_.disk.list(path, no_deadline);
  for (; !entries; entries = env_.disk.list(path, no_deadline)) TRY(sleep_until(env_.clock.now() + retry_pause));
  std::error_code failure;
  const fs::path copy = fs::path(copy_) / path;
  fs::create_directory(copy, failure);
  const std::vector<fs::directory_entry> present(fs::directory_iterator(copy, failure), {});
  for (const fs::directory_entry& old : present) {
    struct stat status{};
    const bool may_stay = ::lstat(old.path().c_str(), &status) == 0 && (S_ISDIR(status.st_mode) || S_ISREG(status.st_mode));
    if (!may_stay || std::ranges::count(*entries, DirectoryEntry{old.path().filename(), S_ISDIR(status.st_mode)}) == 0)
      fs::remove_all(old.path(), failure);
  }
  if (failure) return Error(Errc::io_error, "the program's data directory cannot be written: " + failure.message());
  for (const DirectoryEntry& entry : *entries)
    TRY(entry.is_directory ? restore_directory(below(path, entry.name)) : restore_file(below(path, entry.name)));
  return {};
}

// A copy that is there keeps its mode and its time.
Result<> DataDirectory::restore_file(const std::string& path) {
  const std::string name = copy_ + "/" + path;
  struct stat old{};
  const bool exists = ::stat(name.c_str(), &old) == 0;
  if (exists && container_.mapped_files.contains(old.st_ino)) return {};
  const std::unique_ptr<File> file = TRY(env_.disk.open(path, OpenMode::read, no_deadline));
  const std::uint64_t size = TRY(file->size());
  if (exists) ::chmod(name.c_str(), old.st_mode | S_IWUSR);
  const Descriptor copy(::open(name.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
  if (exists) ::chmod(name.c_str(), old.st_mode);
  TRY(copy_content(*file, size, copy));
  touch(copy);
  const timespec times[] = {old.st_mtim, old.st_mtim};
  if (exists) ::futimens(copy.number(), times);
  return {};
}

// A page that cannot be read stays zero in the copy. The program's own read gets the error from the simulated disk.
Result<> DataDirectory::copy_content(File& file, std::uint64_t size, const Descriptor& copy) {
  bool is_copied = copy && ::ftruncate(copy.number(), static_cast<off_t>(size)) == 0;
  for (std::uint64_t offset = 0, step = restored_bytes; is_copied && offset < size;) {
    const Result<Slice> bytes = file.read_at(offset, step, no_deadline);
    if (!bytes && (step > page_bytes || env_.clock.now() < retries_end_)) {
      step = page_bytes;
      TRY(sleep_until(env_.clock.now() + retry_pause));
      continue;
    }
    if (bytes && std::ranges::any_of(bytes->bytes(), [](std::uint8_t byte) { return byte != 0; }))
      is_copied = ::pwrite(copy.number(), bytes->data(), bytes->size(), static_cast<off_t>(offset)) == std::ssize(bytes->bytes());
    offset += step;
  }
  return is_copied ? Result<>() : Error(Errc::io_error, "the program's files do not fit into memory");
}

std::optional<std::string> DataDirectory::path_at(const Thread& thread, std::uint64_t directory, Address address) const {
  const std::string path = thread.tracee.text_at(address, PATH_MAX);
  if (path.empty() || path.front() == '/') return path_on_disk(path);
  const auto number = static_cast<int>(directory);
  const std::string link =
      fmt::format("/proc/{}/{}", thread.tracee.id(), number == AT_FDCWD ? "cwd" : fmt::format("fd/{}", number));
  std::error_code ignored;
  return path_on_disk(std::filesystem::read_symlink(link, ignored) / path);
}

Answer DataDirectory::open(Thread& thread, const std::optional<std::string>& path, std::uint64_t flags) {
  struct stat status{};
  if (!path || (flags & O_DIRECTORY) != 0) return Native{};
  if (::stat((copy_ + "/" + *path).c_str(), &status) == 0) {
    const bool is_emptied = (flags & O_TRUNC) != 0 && (flags & O_EXCL) == 0 && S_ISREG(status.st_mode) && status.st_size > 0;
    Answer emptied = is_emptied ? resize(*path, 0, false) : 0;
    return std::holds_alternative<long>(emptied) && std::get<long>(emptied) < 0 ? std::move(emptied) : Native{};
  }
  if ((flags & O_CREAT) == 0) return Native{};
  const Result<std::unique_ptr<File>> made = env_.disk.open(*path, OpenMode::create, no_deadline);
  if (!made && !is_of_disk(made.error())) return Native{};
  if (!made) return failed_call(made.error());  // if the file is there all the same, the next attempt finds it empty
  const long number = thread.tracee.call(thread.tracee.call_number(), thread.tracee.arguments());
  if (number >= 0) touch(thread.process->borrow(static_cast<std::uint64_t>(number)));
  return number;
}

Answer DataDirectory::remove(Thread& thread, const std::optional<std::string>& path, bool is_directory) {
  if (!path || path->empty()) return Native{};
  const Result<> removed = is_directory ? env_.disk.remove_directory(*path, no_deadline) : env_.disk.remove(*path, no_deadline);
  return after_change(thread, removed, *path, false);
}

Answer DataDirectory::rename(Thread& thread, const std::optional<std::string>& from, const std::optional<std::string>& to) {
  if (!from || !to || *from == *to) return Native{};
  return after_change(thread, env_.disk.rename(*from, *to, no_deadline), *from, false);
}

// A change that has failed may have been made all the same. Then the kernel makes it too.
Answer DataDirectory::after_change(Thread& thread, const Result<>& changed, const std::string& path, bool is_to_exist) {
  if (changed || !is_of_disk(changed.error())) return Native{};
  const Result<std::vector<DirectoryEntry>> entries = env_.disk.list(parent_path(path), no_deadline);
  const std::string name = std::filesystem::path(path).filename();
  if (entries && (std::ranges::count(*entries, name, &DirectoryEntry::name) > 0) == is_to_exist)
    thread.tracee.call(thread.tracee.call_number(), thread.tracee.arguments());
  return failed_call(changed.error());
}

}  // namespace faultline::sim::process
