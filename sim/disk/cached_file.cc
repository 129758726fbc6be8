// Implements runtime/disk_cache.h for the simulated disk.
#include <algorithm>
#include <utility>

#include "runtime/disk_cache.h"
#include "sim/disk/disk.h"
#include "sim/hash.h"
#include "sim/network/internet.h"

namespace faultline::sim {
namespace {

static_assert(CachedFile::page_bytes == page_bytes);

// The inode has its own count of used bytes, so it takes no space and can outlive the disk.
struct OutsideInode {
  std::uint64_t used = 0;
  Inode inode{0, false, "", used};
};

// Inode::path does not follow the rename of a directory. Returns: "" if the file has no name.
std::string current_path(const Inode& directory, const Inode& file) {
  for (const auto& [name, inode] : directory.entries) {
    if (inode.get() == &file) return name;
    const std::string below = current_path(*inode, file);
    if (!below.empty()) return name + "/" + below;
  }
  return "";
}

}  // namespace

class SimCachedFile final : public CachedFile {
 public:
  SimCachedFile(SimDisk& disk, std::shared_ptr<Inode> inode)
      : disk_(disk), inode_(std::move(inode)), cache_(inode_->cache) {}

  std::uint64_t id() const override { return inode_->id; }
  std::uint64_t size() const override { return cache_.size(); }
  Slice content(std::uint64_t offset, std::size_t count) const override {
    return cache_.read(offset, count);
  }
  std::uint64_t next_content(std::uint64_t offset) const override {
    return cache_.next_content(offset);
  }

  std::uint64_t readable_bytes(std::uint64_t offset, std::uint64_t count) const override {
    if (!cache_.is_unreadable(offset, count)) return count;
    std::uint64_t at = offset;
    while (!cache_.is_unreadable(at, 1)) at += page_bytes - at % page_bytes;
    return at - offset;
  }

  // A page that the disk has lost shows its damage only when it leaves the cache.
  bool take_fault() override {
    return std::exchange(inode_->has_new_fault,
                         inode_->has_new_fault && cache_.has_unsettled_pages());
  }

  void store(std::uint64_t offset, Bytes bytes, Duration age) override {
    begin_change(age);
    record(TraceKind::disk_write, offset ^ hash_bytes(bytes, 0));
    const Slice piece = Slice::copy_of(bytes);
    cache_.write(offset, std::span(&piece, 1), piece.size());
  }

  void resize(std::uint64_t size, Duration age) override {
    if (size == cache_.size()) return;
    begin_change(age);
    record(TraceKind::disk_truncate, size);
    cache_.truncate(size);
  }

  Result<> sync(std::uint64_t begin, std::uint64_t end) override {
    if (disk_.refused()) return Error(Errc::cancelled);
    if (disk_.read_only_) return Error(Errc::read_only, inode_->path, true);
    return disk_.run({.kind = SimDisk::Kind::sync,
                      .inode = inode_,
                      .offset = begin,
                      .end = end,
                      .version = cache_.version()},
                     disk_.options_.sync_time, no_deadline);
  }

  void settle(std::uint64_t begin, std::uint64_t end) override {
    for (const std::uint32_t page : cache_.dirty_pages(cache_.version(), begin, end))
      cache_.settle_page(page, cache_.version());
    cache_.settle_size(cache_.version());
    cache_.sweep();
    if (!cache_.has_unsettled_pages()) inode_->dirty_since = no_deadline;
  }

  Result<> link(std::string_view path) override {
    if (!is_outside() && disk_.refused()) return Error(Errc::cancelled);
    inode_->path = path;
    // A file outside the disk is in no directory. Its name only selects its random stream.
    if (is_outside()) return {};
    return disk_.run({.kind = SimDisk::Kind::link,
                      .inode = inode_,
                      .path = std::string(path),
                      .other_path = std::string(path)},
                     disk_.options_.metadata_time, no_deadline);
  }

 private:
  bool is_outside() const { return inode_->id == 0; }

  void begin_change(Duration age) {
    disk_.catch_up(*inode_);
    inode_->dirty_since = std::min(inode_->dirty_since, disk_.kernel_.now - age);
  }

  // A file outside the disk is often a log, which may differ between two runs.
  void record(TraceKind kind, std::uint64_t value) {
    if (!is_outside()) disk_.kernel_.record(disk_.host_.id, kind, inode_->id, value);
  }

  SimDisk& disk_;
  const std::shared_ptr<Inode> inode_;
  PageCache& cache_;
};

std::unique_ptr<CachedFile> SimDisk::find_cached(std::string_view path) {
  const Result<std::shared_ptr<Inode>> found = names_->find(path);
  if (!found || (*found)->is_directory) return nullptr;
  return std::make_unique<SimCachedFile>(*this, *found);
}

std::unique_ptr<CachedFile> SimDisk::make_unnamed() {
  return std::make_unique<SimCachedFile>(*this, names_->create_unnamed());
}

std::unique_ptr<CachedFile> SimDisk::make_outside() {
  const auto owner = std::make_shared<OutsideInode>();
  const std::shared_ptr<Inode> inode(owner, &owner->inode);
  if (outside_.size() == outside_.capacity())
    std::erase_if(outside_, [](const std::weak_ptr<Inode>& file) { return file.expired(); });
  outside_.push_back(inode);
  return std::make_unique<SimCachedFile>(*this, inode);
}

// All files share the bias of a power loss, and each then draws from the stream of its own name.
void SimDisk::power_lost_outside() {
  const RandomSource source(random_.outside_loss.next());
  RandomStream stream = source.stream("bias");
  RandomChoices choices(stream);
  for (const std::weak_ptr<Inode>& known : outside_) {
    const std::shared_ptr<Inode> file = known.lock();
    if (!file) continue;
    catch_up(*file);
    stream = source.child("file").stream(file->path);
    const std::uint64_t bytes = file->cache.size();
    const PageCache::Loss loss = file->cache.power_loss(choices, options_.has_journal);
    file->dirty_since = no_deadline;
    if (loss.pages == 0 && !loss.length) continue;
    file->has_new_fault = true;
    const std::uint64_t left = file->cache.size();
    const auto kind = left < bytes ? FileLoss::Kind::end : FileLoss::Kind::writes;
    if (kernel_.tap.on_file_loss)
      kernel_.tap.on_file_loss(host_.id, {kind, file->path, bytes, left});
  }
}

std::vector<FlippedBit> SimDisk::take_flipped_bits() {
  std::vector<FlippedBit> bits;
  for (const Flip& flip : std::exchange(flips_, {})) {
    const std::shared_ptr<Inode> file = flip.file.lock();
    std::string path = file ? current_path(*names_->find("").value(), *file) : "";
    if (!path.empty()) bits.push_back({file->id, std::move(path), flip.offset, flip.mask});
  }
  return bits;
}

bool SimDisk::take_fault_of_names() {
  return std::exchange(has_fault_of_names_, has_fault_of_names_ && names_->has_pending_changes());
}

}  // namespace faultline::sim
