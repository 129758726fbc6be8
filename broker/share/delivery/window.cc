#include "broker/share/delivery/window.h"

#include <algorithm>
#include <utility>

#include "broker/catalog/bugs.h"

namespace faultline::share {
namespace {

bool can_merge(const Range& a, const Range& b) {
  if (a.state != b.state || a.count != b.count) return false;
  if (a.is_finished()) return true;
  if (a.unit != b.unit || a.is_exhausted != b.is_exhausted || a.owner != b.owner) return false;
  return a.state != RecordState::acquired || a.deadline == b.deadline;
}

}  // namespace

bool Window::is_well_formed(std::int64_t start, std::span<const protocol::ShareStateBatch> stored) {
  std::int64_t next = start;
  for (const protocol::ShareStateBatch& batch : stored) {
    const RecordState state{batch.delivery_state};
    if (state < RecordState::available || state > RecordState::archived) return false;
    if (state == RecordState::acquired) return false;
    if (batch.delivery_count < 0 || batch.delivery_count == INT16_MAX) return false;
    if (batch.first_offset < next || batch.last_offset < batch.first_offset) return false;
    if (batch.last_offset == INT64_MAX) return false;
    next = batch.last_offset + 1;
  }
  return start >= 0;
}

Window::Window(std::int64_t start, std::span<const protocol::ShareStateBatch> stored, Tally& tally)
    : tally_(tally), start_(start) {
  ENSURE(is_well_formed(start, stored));
  for (const protocol::ShareStateBatch& batch : stored) {
    const Offsets hole{end(), batch.first_offset - 1};
    if (hole.size() > 0) ranges_.push_back({hole, RecordState::available, 0, hole});
    const Offsets offsets{batch.first_offset, batch.last_offset};
    ranges_.push_back({offsets, RecordState{batch.delivery_state}, batch.delivery_count, offsets});
  }
  settle();
}

Time Window::next_expiry() const {
  Time next = no_deadline;
  for (const Range& range : ranges_) {
    if (range.state == RecordState::acquired) next = std::min(next, range.deadline);
  }
  return next;
}

bool Window::has(RecordState state) const {
  return std::ranges::find(ranges_, state, &Range::state) != ranges_.end();
}

/// Splits the ranges at the bounds of `parts`, which ascend, and calls `apply` for each range that
/// lies in a part.
void Window::change(std::span<const Offsets> parts, const Change& apply) {
  if (parts.empty()) return;
  std::vector<Range> changed;
  changed.reserve(ranges_.size() + 2);
  std::size_t part = 0;
  for (Range rest : ranges_) {
    while (rest.size() > 0) {
      while (part < parts.size() && parts[part].last < rest.first) ++part;
      Range& piece = changed.emplace_back(rest);
      if (part == parts.size()) break;

      const bool is_inside = parts[part].first <= rest.first;
      piece.last = std::min(rest.last, is_inside ? parts[part].last : parts[part].first - 1);
      rest.first = piece.last + 1;
      if (is_inside) apply(piece, part);
    }
  }
  ranges_ = std::move(changed);
}

void Window::move_to(Range& range, RecordState state) {
  range.state = state;
  if (state != RecordState::archiving) range.owner = {};
  range.changed_in = ++version_;
}

/// Moves the start over finished records, and merges equal neighbours.
void Window::settle() {
  std::size_t kept = 0;
  std::int64_t next = start_;
  for (const Range& range : ranges_) {
    ENSURE(range.first == next);
    ENSURE(range.size() > 0);
    // A fetch ends with the unit of its first range, so it would never get a range beyond that.
    ENSURE(range.is_finished() || range.last <= range.unit.last);
    next = range.last + 1;

    if (kept == 0 && range.is_finished()) {
      start_ = next;
    } else if (kept > 0 && can_merge(ranges_[kept - 1], range)) {
      Range& previous = ranges_[kept - 1];
      previous.last = range.last;
      previous.changed_in = std::max(previous.changed_in, range.changed_in);
    } else {
      ranges_[kept++] = range;
    }
  }

  ranges_.resize(kept);
  constexpr std::size_t spare_ranges = 8;
  if (ranges_.capacity() > 2 * kept + spare_ranges) ranges_.shrink_to_fit();
}

bool Window::follow_log_start(std::int64_t log_start) {
  if (log_start <= std::max(start_, log_start_)) return false;
  log_start_ = log_start;
  Offsets gone{start_, log_start - 1};
  // Known bug: the start offset also passes the records in flight that are still in the log.
  if (bug(bugs::kafka_19859)) gone.last = std::max(gone.last, end() - 1);

  if (end() < log_start) ranges_.push_back({{end(), gone.last}});
  change({&gone, 1}, [this](Range& range, std::size_t) {
    if (range.state == RecordState::available || range.state == RecordState::acquired)
      move_to(range, RecordState::archived);
  });
  settle();
  return true;
}

void Window::finish_archiving(std::span<const Offsets> offsets) {
  change(offsets, [this](Range& range, std::size_t) {
    ENSURE(range.state == RecordState::archiving);
    move_to(range, RecordState::archived);
  });
  settle();
}

std::vector<protocol::ShareStateBatch> Window::unstored() const {
  std::vector<protocol::ShareStateBatch> batches;
  for (const Range& range : ranges_) {
    if (range.changed_in <= stored_version_) continue;
    // Neither a lock nor its delivery is stored, so a leader's crash uses up no attempt.
    const bool is_locked = range.state == RecordState::acquired;
    batches.push_back({range.first, range.last,
                       static_cast<std::int8_t>(is_locked ? RecordState::available : range.state),
                       static_cast<std::int16_t>(is_locked ? range.count - 1 : range.count)});
  }
  return batches;
}

void Window::mark_stored(std::uint64_t version) {
  ENSURE(version >= stored_version_);
  ENSURE(version <= version_);
  stored_version_ = version;
}

}  // namespace faultline::share
