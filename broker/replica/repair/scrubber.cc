#include "broker/replica/repair/scrubber.h"

#include <algorithm>
#include <utility>

namespace faultline {
namespace {

// The size of one read. It is limited, because the scrubber shares its thread with all other
// fibers.
constexpr std::size_t piece_bytes = 256 << 10;

// With little data, this limit makes a pass finish early, so that new data does not wait days to be
// checked.
constexpr Duration longest_pause = std::chrono::hours(1);

std::int64_t pieces_of(const Partition& partition) {
  const PartitionLog& log = partition.log();
  return static_cast<std::int64_t>(log.size_bytes() / piece_bytes + log.segment_count());
}

}  // namespace

Scrubber::Scrubber(Env& env, Duration interval, std::function<Partitions()> partitions)
    : env_(env), interval_(interval), partitions_(std::move(partitions)) {}

void Scrubber::run() {
  RandomStream random = env_.random.stream("scrubber");
  for (;;) {
    std::vector<Range> pass;
    std::int64_t pieces = 1;
    for (const std::shared_ptr<Partition>& partition : partitions_()) {
      pieces += pieces_of(*partition);
      pass.push_back({partition});
    }

    // Start at a random offset, because a broker may never run long enough to finish a pass, and
    // its start does not read the segments.
    if (!pass.empty()) {
      std::ranges::rotate(pass,
                          pass.begin() + static_cast<std::ptrdiff_t>(random.below(pass.size())));
      const std::shared_ptr<Partition> first = pass.front().partition.lock();
      const std::int64_t start = first->log().log_start();
      pass.front().begin = random.between(start, std::max(start, first->log().durable_end()));
      pass.push_back({.partition = pass.front().partition, .end = pass.front().begin});
    }

    const Duration pause = std::min(interval_ / pieces, longest_pause);
    if (!sleep_until(after(env_.clock.now(), pause))) return;
    for (const Range& range : pass) {
      if (!scrub(range, pause)) return;
    }
  }
}

/// Returns whether the scrubber should continue.
bool Scrubber::scrub(const Range& range, Duration pause) {
  // The lowest log end seen so far. A log that grows or is truncated must not delay the other logs
  // forever.
  std::int64_t end = range.end;
  for (std::int64_t offset = range.begin;;) {
    {
      const std::shared_ptr<Partition> kept = range.partition.lock();
      if (kept == nullptr) return true;
      end = std::min(end, kept->log().durable_end());
      if (offset >= end) return true;
      const Result<std::int64_t> next = kept->scrub(offset, piece_bytes);
      if (!next) return !(next.error() == Errc::cancelled);  // The next pass will try again.
      offset = *next;
    }
    if (!sleep_until(after(env_.clock.now(), pause))) return false;
  }
}

}  // namespace faultline
