// ZeroFillingFile is a read-only file that returns zeros for unreadable pages. The batch checksums
// then reveal which batches are affected.
#pragma once

#include <memory>
#include <string>

#include "runtime/disk.h"

namespace faultline {

class ZeroFillingFile final : public File {
 public:
  /// Opens the file at `path`, treating a missing file as empty. Suspends.
  /// Errors: as Disk::open.
  static Result<std::unique_ptr<ZeroFillingFile>> open(Disk& disk, const std::string& path,
                                                       Time deadline);

  Result<Slice> read_at(std::uint64_t offset, std::size_t count, Time deadline) override;
  Result<> write_at(std::uint64_t, std::span<const Slice>, Time) override {
    return Error(Errc::read_only);
  }
  Result<> sync(Time) override { return Error(Errc::read_only); }
  Result<> truncate(std::uint64_t, Time) override { return Error(Errc::read_only); }
  Result<std::uint64_t> size() override { return bytes_; }

  /// Returns the position after the last bytes that a read has replaced by zeros, or 0 if there are
  /// none.
  std::uint64_t filled_end() const { return filled_end_; }

 private:
  std::unique_ptr<File> file_;
  std::uint64_t bytes_ = 0;
  std::uint64_t filled_end_ = 0;
};

}  // namespace faultline
