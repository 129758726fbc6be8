#include "harness/systems/broker_disks/second_disk.h"

#include <utility>

namespace faultline::harness {
namespace {

/// Runs `operation`, but returns io_error if the disk fails before or during it. `failed` is a
/// reference because it can change while the operation is suspended.
template <class Operation>
auto unless_failed(const bool& failed, const Operation& operation) -> decltype(operation()) {
  if (!failed) {
    auto done = operation();
    if (!failed || (!done && done.error() == Errc::cancelled)) return done;
  }
  return Error(Errc::io_error, "the second disk has failed", true);
}

class SecondDiskFile final : public File {
 public:
  SecondDiskFile(std::unique_ptr<File> file, const bool& failed)
      : file_(std::move(file)), failed_(failed) {}

  Result<Slice> read_at(std::uint64_t offset, std::size_t count, Time deadline) override {
    return unless_failed(failed_, [&] { return file_->read_at(offset, count, deadline); });
  }
  Result<> write_at(std::uint64_t offset, std::span<const Slice> pieces, Time deadline) override {
    return unless_failed(failed_, [&] { return file_->write_at(offset, pieces, deadline); });
  }
  Result<> sync(Time deadline) override {
    return unless_failed(failed_, [&] { return file_->sync(deadline); });
  }
  Result<> truncate(std::uint64_t size, Time deadline) override {
    return unless_failed(failed_, [&] { return file_->truncate(size, deadline); });
  }
  Result<std::uint64_t> size() override {
    return unless_failed(failed_, [&] { return file_->size(); });
  }

 private:
  const std::unique_ptr<File> file_;
  const bool& failed_;
};

}  // namespace

Result<std::unique_ptr<File>> SecondDisk::open(std::string_view path, OpenMode mode,
                                               Time deadline) {
  std::unique_ptr<File> file =
      TRY(unless_failed(failed_, [&] { return disk_.open(below(path), mode, deadline); }));
  return std::unique_ptr<File>(std::make_unique<SecondDiskFile>(std::move(file), failed_));
}

Result<> SecondDisk::rename(std::string_view from, std::string_view to, Time deadline) {
  return unless_failed(failed_, [&] { return disk_.rename(below(from), below(to), deadline); });
}

Result<> SecondDisk::remove(std::string_view path, Time deadline) {
  return unless_failed(failed_, [&] { return disk_.remove(below(path), deadline); });
}

Result<> SecondDisk::create_directory(std::string_view path, Time deadline) {
  return unless_failed(failed_, [&] { return disk_.create_directory(below(path), deadline); });
}

Result<> SecondDisk::remove_directory(std::string_view path, Time deadline) {
  return unless_failed(failed_, [&] { return disk_.remove_directory(below(path), deadline); });
}

Result<std::vector<DirectoryEntry>> SecondDisk::list(std::string_view path, Time deadline) {
  return unless_failed(failed_, [&] { return disk_.list(below(path), deadline); });
}

Result<> SecondDisk::sync_dir(std::string_view path, Time deadline) {
  return unless_failed(failed_, [&] { return disk_.sync_dir(below(path), deadline); });
}

Result<DiskSpace> SecondDisk::space(Time deadline) {
  return unless_failed(failed_, [&] { return disk_.space(deadline); });
}

}  // namespace faultline::harness
