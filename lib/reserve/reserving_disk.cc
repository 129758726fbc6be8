#include "reserve/reserving_disk.h"

#include <utility>

namespace faultline {
namespace {

// This is the default directory of quorum::NodeConfig.
constexpr std::string_view quorum_directory = "quorum";

DiskClaim claim_of_name(std::string_view path) {
  return path.substr(0, path.find('/')) == quorum_directory ? DiskClaim::quorum : DiskClaim::notes;
}

DiskClaim claim_of_content(std::string_view path) {
  // This also matches the draft of a segment.
  const bool is_segment = path.find(".log", parent_path(path).size()) != std::string_view::npos;
  return is_segment ? DiskClaim::records : claim_of_name(path);
}

class ReservingFile final : public File {
 public:
  ReservingFile(std::unique_ptr<File> file, DiskReserve& reserve, DiskClaim claim)
      : file_(std::move(file)),
        reserve_(reserve),
        claim_(claim),
        can_write_again_(claim != DiskClaim::records) {}

  Result<Slice> read_at(std::uint64_t offset, std::size_t count, Time deadline) override {
    return file_->read_at(offset, count, deadline);
  }

  Result<> write_at(std::uint64_t offset, std::span<const Slice> pieces, Time deadline) override {
    const std::uint64_t bytes = total_size(pieces);
    TRY(reserve_.with_space(claim_, bytes, deadline,
                            [&](Time until) { return file_->write_at(offset, pieces, until); }));
    reserve_.note_written(bytes);
    if (claim_ == DiskClaim::quorum) reserve_.note_quorum_file(offset + bytes);
    if (can_write_again_) unsynced_.push_back({offset, {pieces.begin(), pieces.end()}});
    return {};
  }

  Result<> sync(Time deadline) override {
    if (!can_write_again_) {
      Result<> synced = file_->sync(deadline);
      if (!synced && synced.error() == Errc::no_space) reserve_.note_no_space();
      return synced;
    }

    // A failed sync may have dropped the data, so each retry repeats the unsynced writes first.
    const std::vector<Write> covered = std::exchange(unsynced_, {});
    bool failed_before = false;
    return reserve_.with_space(claim_, 0, deadline, [&](Time until) -> Result<> {
      if (std::exchange(failed_before, true)) {
        for (const Write& write : covered) TRY(file_->write_at(write.offset, write.pieces, until));
      }
      return file_->sync(until);
    });
  }

  Result<> truncate(std::uint64_t size, Time deadline) override {
    // Repeating the unsynced writes would restore the truncated data.
    if (size != 0 && !unsynced_.empty()) can_write_again_ = false;
    unsynced_.clear();
    return reserve_.with_space(claim_, 0, deadline,
                               [&](Time until) { return file_->truncate(size, until); });
  }

  Result<> allocate(std::uint64_t size, Time deadline) override {
    return file_->allocate(size, deadline);
  }
  Result<std::uint64_t> size() override { return file_->size(); }
  Result<> check_in_place() override { return file_->check_in_place(); }
  bool has_other_name() override { return file_->has_other_name(); }

 private:
  struct Write {
    std::uint64_t offset;
    std::vector<Slice> pieces;
  };

  const std::unique_ptr<File> file_;
  DiskReserve& reserve_;
  const DiskClaim claim_;
  bool can_write_again_;  // Writes can be repeated only if one fiber at a time uses the file.
  std::vector<Write> unsynced_;
};

}  // namespace

Result<std::unique_ptr<File>> ReservingDisk::open(std::string_view path, OpenMode mode,
                                                  Time deadline) {
  if (mode == OpenMode::read) return disk_.open(path, mode, deadline);
  std::unique_ptr<File> file = TRY(reserve_.with_space(
      claim_of_name(path), 0, deadline, [&](Time until) { return disk_.open(path, mode, until); }));
  return std::unique_ptr<File>(
      std::make_unique<ReservingFile>(std::move(file), reserve_, claim_of_content(path)));
}

Result<> ReservingDisk::rename(std::string_view from, std::string_view to, Time deadline) {
  return reserve_.with_space(claim_of_name(to), 0, deadline,
                             [&](Time until) { return disk_.rename(from, to, until); });
}

Result<> ReservingDisk::change_name(Result<> (Disk::*change)(std::string_view, Time),
                                    std::string_view path, Time deadline) {
  return reserve_.with_space(claim_of_name(path), 0, deadline,
                             [&](Time until) { return (disk_.*change)(path, until); });
}

// A copy-on-write file system needs space even to remove a file.
Result<> ReservingDisk::remove(std::string_view path, Time deadline) {
  return change_name(&Disk::remove, path, deadline);
}

Result<> ReservingDisk::create_directory(std::string_view path, Time deadline) {
  return change_name(&Disk::create_directory, path, deadline);
}

Result<> ReservingDisk::remove_directory(std::string_view path, Time deadline) {
  return change_name(&Disk::remove_directory, path, deadline);
}

Result<> ReservingDisk::sync_dir(std::string_view path, Time deadline) {
  return change_name(&Disk::sync_dir, path, deadline);
}

}  // namespace faultline
