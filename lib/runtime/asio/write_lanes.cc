#include "runtime/asio/write_lanes.h"

#include <algorithm>

namespace faultline {
namespace {

// A thread writes this much in about the time that waking another one takes. So a light load stays
// in the first lane, whose thread takes several tasks for each wake-up.
constexpr std::size_t short_backlog_bytes = 128 << 10;

}  // namespace

WriteLanes::WriteLanes(Completions& completions, std::size_t threads) {
  ENSURE(threads > 0);
  while (lanes_.size() < threads) lanes_.emplace_back(completions);
}

WriteLanes::Lane& WriteLanes::choose_lane() {
  return *std::ranges::min_element(lanes_, {}, [](const Lane& lane) {
    return std::max(lane.backlog_bytes, short_backlog_bytes);
  });
}

WriteLanes::Ticket WriteLanes::admit(std::uint64_t inode, std::size_t bytes) {
  BoundFile& file = files_[inode];
  if (file.changes++ == 0) file.lane = &choose_lane();
  file.lane->backlog_bytes += bytes;
  return {*this, inode, bytes};
}

void WriteLanes::stop() {
  for (Lane& lane : lanes_) lane.thread.stop();
}

FileLane& WriteLanes::Ticket::lane() const { return owner_->files_.at(inode_).lane->thread; }

WriteLanes::Ticket::~Ticket() {
  if (owner_ == nullptr) return;
  const auto file = owner_->files_.find(inode_);
  ENSURE(file != owner_->files_.end());
  file->second.lane->backlog_bytes -= bytes_;
  if (--file->second.changes == 0) owner_->files_.erase(file);
}

}  // namespace faultline
