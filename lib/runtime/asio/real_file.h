// RealFile is one open file. real_disk.h describes the lanes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "runtime/asio/real_disk.h"
#include "runtime/disk.h"

namespace faultline {

class RealFile final : public File {
 public:
  RealFile(std::shared_ptr<Descriptor> descriptor, DiskLanes& lanes, std::string whole_path,
           std::uint64_t inode)
      : descriptor_(std::move(descriptor)),
        lanes_(lanes),
        whole_path_(std::move(whole_path)),
        inode_(inode) {}

  Result<Slice> read_at(std::uint64_t offset, std::size_t count, Time deadline) override;
  Result<> write_at(std::uint64_t offset, std::span<const Slice> pieces, Time deadline) override;
  Result<> sync(Time deadline) override;
  Result<> truncate(std::uint64_t size, Time deadline) override;
  Result<> allocate(std::uint64_t size, Time deadline) override;
  Result<std::uint64_t> size() override;
  Result<> check_in_place() override;
  bool has_other_name() override;

  /// Suspends until the file's earlier changes have ended, also those of a File that was closed
  /// after a timeout. Errors: timed_out, cancelled.
  Result<> wait_for_changes(Time deadline);

 private:
  // Shared with the tasks that this file has in the lanes, which may outlive it.
  const std::shared_ptr<Descriptor> descriptor_;
  DiskLanes& lanes_;
  const std::string whole_path_;  // This path begins with the path of the data directory.
  const std::uint64_t inode_;
  std::optional<bool> in_memory_;  // This flag is determined on first use.
};

}  // namespace faultline
