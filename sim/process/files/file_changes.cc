#include "sim/process/files/file_changes.h"

namespace faultline::sim::process {
namespace {

class ChangeReader {
 public:
  using Change = std::optional<FileChange>;
  using Kind = FileChange::Kind;

  ChangeReader(const Thread& thread, const Container& container)
      : thread_(thread), container_(container), values_(thread.tracee.arguments()) {}

  Change read() const {
    switch (thread_.tracee.call_number()) {
      case SYS_write: return write(/*has_vector=*/false, std::nullopt);
      case SYS_writev: return write(/*has_vector=*/true, std::nullopt);
      case SYS_pwrite64: return write(/*has_vector=*/false, static_cast<off_t>(values_[3]));
      case SYS_pwritev: return write(/*has_vector=*/true, static_cast<off_t>(values_[3]));
      case SYS_sendfile: return of_file(Kind::write, file(0));
      case SYS_copy_file_range: return of_file(Kind::write, file(2));
      case SYS_fsync:
      case SYS_fdatasync: return of_file(Kind::sync, file(0));
      case SYS_ftruncate: return truncation(file(0), values_[1]);
      case SYS_truncate: return truncation(find_file(container_, path(AT_FDCWD, 0)), values_[1]);
      case SYS_openat: return opening(number(0), 1, number(2));
      case SYS_unlinkat: return of_name(Kind::remove, path(number(0), 1));
      case SYS_linkat: return of_name(Kind::create, path(number(2), 3));
      case SYS_renameat:
      case SYS_renameat2: return of_name(Kind::rename, path(number(2), 3));
#ifdef __x86_64__
      case SYS_open: return opening(AT_FDCWD, 0, number(1));
      case SYS_creat: return opening(AT_FDCWD, 0, O_CREAT | O_TRUNC);
      case SYS_unlink: return of_name(Kind::remove, path(AT_FDCWD, 0));
      case SYS_link: return of_name(Kind::create, path(AT_FDCWD, 1));
      case SYS_rename: return of_name(Kind::rename, path(AT_FDCWD, 1));
#endif
      default: return std::nullopt;
    }
  }

 private:
  // These three take the index of an argument.
  int number(std::size_t index) const { return static_cast<int>(values_[index]); }
  Descriptor file(std::size_t index) const { return thread_.process->borrow(number(index)); }
  std::string path(int directory, std::size_t index) const {
    return path_at(thread_, directory, values_[index]);
  }

  static Change of_file(Kind kind, const Descriptor& opened) {
    const struct stat status = opened.status();
    if (!S_ISREG(status.st_mode) || status.st_nlink == 0) return std::nullopt;
    FileChange change{kind, opened.path()};
    return change.path.starts_with("/proc/") ? Change() : change;
  }

  Change of_name(Kind kind, const std::string& absolute) const {
    const FileName name = find_name(container_, absolute);
    if (!name.directory || (kind == Kind::remove && !S_ISREG(name.status().st_mode)))
      return std::nullopt;
    const std::string directory = name.directory.path();
    return FileChange{kind, (directory == "/" ? "" : directory) + "/" + name.name};
  }

  static Change truncation(const Descriptor& opened, std::uint64_t size) {
    if (std::cmp_less_equal(opened.status().st_size, size)) return std::nullopt;
    Change change = of_file(Kind::truncate, opened);
    if (change) change->size = size;
    return change;
  }

  Change opening(int directory, std::size_t index, int flags) const {
    if ((flags & (O_CREAT | O_TRUNC)) == 0) return std::nullopt;
    const std::string absolute = path(directory, index);
    const Descriptor found = find_file(container_, absolute);
    if (!found) return (flags & O_CREAT) != 0 ? of_name(Kind::create, absolute) : Change();
    return (flags & (O_TRUNC | O_EXCL)) == O_TRUNC ? truncation(found, 0) : Change();
  }

  Change write(bool has_vector, std::optional<off_t> position) const {
    constexpr std::size_t bytes_max = 64 << 10;
    const Descriptor opened = file(0);
    Change change = of_file(Kind::write, opened);
    if (!change) return change;

    const std::vector<Region> regions = has_vector
                                            ? thread_.tracee.regions_at(values_[1], values_[2])
                                            : std::vector<Region>{{values_[1], values_[2]}};
    change->size = total_size(regions);
    change->bytes = thread_.tracee.gather(regions, bytes_max).value_or("");
    const int flags = ::fcntl(opened.number(), F_GETFL);
    const bool overwrites =
        position.value_or(::lseek(opened.number(), 0, SEEK_CUR)) < opened.status().st_size;
    change->is_in_place =
        (flags & O_APPEND) == 0 && (overwrites || (position && (flags & O_ACCMODE) == O_RDWR));
    return change->size > 0 ? change : Change();
  }

  const Thread& thread_;
  const Container& container_;
  const Arguments values_;
};

}  // namespace

std::optional<FileChange> file_change_of(const Thread& thread, const Container& container) {
  return ChangeReader(thread, container).read();
}

}  // namespace faultline::sim::process
