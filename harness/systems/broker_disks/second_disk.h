// SecondDisk is the second data directory of a simulated broker. It is a directory on the node's
// disk, so power losses and all faults of that disk affect it too. It can also fail on its own.
// Then each operation returns io_error, sometimes after it has taken effect.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/disk.h"

namespace faultline::harness {

/// The prefix of the directory's name. The suffix counts how often the second disk has been
/// replaced.
inline constexpr std::string_view second_disk_prefix = "disk~";

class SecondDisk final : public Disk {
 public:
  /// `failed` must outlive this object and its files. Requires: `root` exists, unless the disk has
  /// failed.
  SecondDisk(Disk& disk, std::string root, const bool& failed)
      : disk_(disk), root_(std::move(root)), failed_(failed) {}

  Result<std::unique_ptr<File>> open(std::string_view path, OpenMode mode, Time deadline) override;
  Result<> rename(std::string_view from, std::string_view to, Time deadline) override;
  Result<> remove(std::string_view path, Time deadline) override;
  Result<> create_directory(std::string_view path, Time deadline) override;
  Result<> remove_directory(std::string_view path, Time deadline) override;
  Result<std::vector<DirectoryEntry>> list(std::string_view path, Time deadline) override;
  Result<> sync_dir(std::string_view path, Time deadline) override;
  Result<DiskSpace> space(Time deadline) override;
  /// The lock of the node's disk covers this directory.
  Result<std::unique_ptr<DirectoryLock>> lock() override {
    return std::make_unique<DirectoryLock>();
  }

 private:
  std::string below(std::string_view path) const {
    return path.empty() ? root_ : root_ + "/" + std::string(path);
  }

  Disk& disk_;
  const std::string root_;
  const bool& failed_;
};

}  // namespace faultline::harness
