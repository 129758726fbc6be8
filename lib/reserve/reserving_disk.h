// ReservingDisk is the disk that all parts of a node use. An operation that finds no space gets
// space from the node's DiskReserve and is retried, so the quorum's store and the logs need not
// know about the reserve. The path decides the operation's DiskClaim: a quorum file, a segment, or
// any other file.
//
// Some file systems report a full disk only at the sync, and may have dropped the data by then (the
// fsync trap). So every file except a segment remembers the data written since its last sync, and
// rewrites that data before the next attempt.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "reserve/disk_reserve.h"
#include "runtime/disk.h"

namespace faultline {

class ReservingDisk final : public Disk {
 public:
  /// `disk` and `reserve` must outlive this object and all files that it opens.
  ReservingDisk(Disk& disk, DiskReserve& reserve) : disk_(disk), reserve_(reserve) {}

  Result<std::unique_ptr<File>> open(std::string_view path, OpenMode mode, Time deadline) override;
  FAULTLINE_ERASES Result<> rename(std::string_view from, std::string_view to,
                                   Time deadline) override;
  FAULTLINE_ERASES Result<> remove(std::string_view path, Time deadline) override;
  Result<> create_directory(std::string_view path, Time deadline) override;
  FAULTLINE_ERASES Result<> remove_directory(std::string_view path, Time deadline) override;
  Result<> sync_dir(std::string_view path, Time deadline) override;
  Result<std::vector<DirectoryEntry>> list(std::string_view path, Time deadline) override {
    return disk_.list(path, deadline);
  }
  Result<DiskSpace> space(Time deadline) override { return disk_.space(deadline); }
  Result<std::unique_ptr<DirectoryLock>> lock() override { return disk_.lock(); }

 private:
  Result<> change_name(Result<> (Disk::*change)(std::string_view, Time), std::string_view path,
                       Time deadline);

  Disk& disk_;
  DiskReserve& reserve_;
};

}  // namespace faultline
