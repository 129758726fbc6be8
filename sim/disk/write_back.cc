// Simulates the kernel's background write-back, which limits the effect of a power loss to about
// the last 30 seconds of writes.
//
// Linux wakes its flusher every five seconds (vm.dirty_writeback_centisecs). The flusher writes all
// dirty pages of each file that has been dirty for vm.dirty_expire_centisecs, 30 s by default.
// Changes of names follow the same rule here; ext4 commits them sooner. Source:
// Documentation/admin-guide/sysctl/vm.rst.
//
// A time of zero stands for the mount option `sync`, which needs no flusher.
//
// Write-back is applied lazily instead of by scheduled events. It happens before the next operation
// on a file, and before the disk stalls, becomes read-only or loses power.
#include "sim/disk/disk.h"
#include "sim/hash.h"
#include "sim/node.h"

namespace faultline::sim {
namespace {

constexpr Duration flusher_period = 5s;

}  // namespace

/// Returns whether the flusher has run since data dirtied at `dirty_since` expired.
bool SimDisk::is_written_back(Time dirty_since) const {
  const Time expires = after(dirty_since, options_.write_back_after);
  if (kernel_.now < expires || read_only_ || kernel_.now < stalled_until_) return false;
  if (options_.write_back_after == Duration{}) return true;
  // The flushers of different machines wake at different moments.
  const Duration phase(hash_text(host_.node_name) %
                       static_cast<std::uint64_t>(flusher_period.count()));
  return kernel_.now >= expires + flusher_period - (expires - Time{} + phase) % flusher_period;
}

void SimDisk::catch_up(Inode& file) {
  if (!is_written_back(file.dirty_since) || file.overcommitted) return;
  PageCache& cache = file.cache;
  for (const std::uint32_t page : cache.dirty_pages(cache.version()))
    cache.settle_page(page, cache.version());
  cache.settle_size(cache.version());
  cache.sweep();
  file.dirty_since = no_deadline;
}

void SimDisk::catch_up_names() {
  if (!is_written_back(names_dirty_since_) || names_stuck_) return;
  names_->settle_all();
  names_dirty_since_ = no_deadline;
}

void SimDisk::catch_up_all() {
  catch_up_names();
  for (const std::shared_ptr<Inode>& file : names_->files()) catch_up(*file);
}

}  // namespace faultline::sim
