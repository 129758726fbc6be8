#include "broker/replica/repair/scrubber.h"

#include <algorithm>
#include <utility>

namespace faultline {
namespace {

// Read at once, by a fiber that shares its thread with everything else.
constexpr std::size_t piece_bytes = 256 << 10;

// With little to read a pass is over sooner than it has to be: what is new is not to wait for days.
constexpr Duration longest_pause = std::chrono::hours(1);

std::int64_t pieces_of(const Partition& partition) {
  const PartitionLog& log = partition.log();
  return static_cast<std::int64_t>(log.size_bytes() / piece_bytes + log.segment_count());
}

}  // namespace

Scrubber::Scrubber(Env& env, Duration interval, std::function<Partitions()> partitions)
    : env_(env), interval_(interval), partitions_(std::move(partitions)) {}

void Scrubber::run() {
  RandomStream draws = env_.random.stream("scrubber");
  for (;;) {
    std::vector<std::weak_ptr<Partition>> pass;  // a partition that goes meanwhile is not kept for this
    std::int64_t pieces = 1;
    for (const std::shared_ptr<Partition>& partition : partitions_()) {
      pieces += pieces_of(*partition);
      pass.push_back(partition);
    }
    // Not always from the same one on: a broker may never run for as long as a pass takes.
    if (!pass.empty()) std::ranges::rotate(pass, pass.begin() + static_cast<std::ptrdiff_t>(draws.below(pass.size())));
    const Duration pause = std::min(interval_ / pieces, longest_pause);
    if (!sleep_until(after(env_.clock.now(), pause))) return;
    for (const std::weak_ptr<Partition>& partition : pass) {
      if (!scrub(partition, pause)) return;
    }
  }
}

/// Returns: whether to go on.
bool Scrubber::scrub(const std::weak_ptr<Partition>& partition, Duration pause) {
  std::int64_t end = INT64_MAX;  // the lowest so far: a log that grows, or is cut, must not keep the others waiting for ever
  for (std::int64_t offset = 0;;) {
    {
      const std::shared_ptr<Partition> kept = partition.lock();
      if (kept == nullptr) return true;
      end = std::min(end, kept->log().durable_end());
      if (offset >= end) return true;
      const Result<std::int64_t> next = kept->scrub(offset, piece_bytes);
      if (!next) return !(next.error() == Errc::cancelled);  // the next pass may do better
      offset = *next;
    }
    if (!sleep_until(after(env_.clock.now(), pause))) return false;
  }
}

}  // namespace faultline
