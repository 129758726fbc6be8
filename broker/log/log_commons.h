// LogCommons: the resources that all logs of a broker share, and their limits. Clients choose the
// number of partitions, the segment size and the number of producers, so a limit per log would not
// limit the broker's total.
#pragma once

#include <cstdint>
#include <deque>
#include <list>
#include <utility>

namespace faultline {

class Segment;
class TailCache;
class TrustedWall;

struct Tally {
  std::int64_t max = INT64_MAX;
  std::int64_t count = 0;

  bool full() const { return count >= max; }
};

struct LogCommons {
  Tally cached_bytes;     // Above the limit, the longest-idle tail caches drop batches.
  Tally unwritten_bytes;  // At the limit, the logs refuse appends from clients.
  Tally producers;        // At the limit, the logs refuse new producers.
  Tally aborted_transactions{.max = 1'000'000};  // At the limit, the logs refuse new transactions.
  Tally segments;  // At the limit, the logs do not close small segments.
  /// Closed segments whose files stay open until they are synced. At the limit, small segments are
  /// not closed.
  Tally closing_segments;
  std::size_t read_files_max = SIZE_MAX;
  TrustedWall* wall = nullptr;      // The broker's trusted time. Without it, each log has its own.
  bool has_retention_grace = true;  // See OwnFeatures::has_retention_grace.

  std::list<TailCache*> caches;     // The caches that hold batches, ordered by their last append.
  std::deque<Segment*> read_files;  // The segments that were most recently opened for a read.
};

/// Adds a count to a tally for as long as this object lives.
class Counted {
 public:
  Counted() = default;
  /// If `commons` is null, the object counts nothing.
  Counted(LogCommons* commons, Tally LogCommons::* tally, std::size_t count)
      : tally_(commons == nullptr ? nullptr : &(commons->*tally)) {
    set(count);
  }
  Counted(Counted&& other) noexcept
      : tally_(std::exchange(other.tally_, nullptr)), count_(other.count_) {}
  Counted& operator=(Counted&& other) noexcept {
    std::swap(tally_, other.tally_);
    std::swap(count_, other.count_);
    return *this;
  }
  ~Counted() { set(0); }

  void set(std::size_t count) {
    const std::int64_t before = std::exchange(count_, static_cast<std::int64_t>(count));
    if (tally_ != nullptr) tally_->count += count_ - before;
  }

 private:
  Tally* tally_ = nullptr;
  std::int64_t count_ = 0;
};

}  // namespace faultline
