// Which records a fetch gets: first the available ones in the window, then new batches.
//
// A record that crashes its consumer would use up the attempts of all records that come with it. So
// from half of the limit on, each attempt has half as many records, and the last has only one.
#include <algorithm>

#include "broker/catalog/bugs.h"
#include "broker/share/delivery/window.h"

namespace faultline::share {
namespace {

/// Returns how many records a fetch may have if `range` is among them, or nothing for no limit.
std::optional<std::int64_t> throttle_of(const Range& range, const Rules& rules) {
  const int threshold = std::max(2, (rules.delivery_limit + 1) / 2);
  if (range.count < threshold) return std::nullopt;
  if (range.count + 1 >= rules.delivery_limit) return 1;
  constexpr int halvings_max = 62;
  const int halvings = std::min(range.count - threshold + 1, halvings_max);
  return std::max<std::int64_t>(1, range.unit.size() >> halvings);
}

}  // namespace

/// The records that one fetch has chosen so far.
struct Window::Selection {
  const Demand& demand;
  const Rules& rules;
  std::span<const LogSpan> spans;
  std::int64_t last;     // No higher offset may be chosen.
  std::int64_t missing;  // How many more records the fetch wants.
  bool is_strict = demand.is_strict;
  bool is_throttled = false;
  std::vector<Offsets> parts{};

  /// Chooses from `offsets`, which are a part of `range`. Returns false if the fetch is complete.
  bool add(const Range& range, Offsets offsets) {
    if (const std::optional<std::int64_t> most = throttle_of(range, rules)) {
      const bool may_join = parts.empty() || (is_throttled && *most > 1);
      is_throttled = true;
      if (!may_join) return false;
      missing = is_strict ? std::min(missing, *most) : *most;
      is_strict = true;
      last = std::min(last, range.unit.last);
    }

    if (missing > 0 && missing <= offsets.size())
      last = std::min(last, round_up(range, offsets.first + missing - 1));
    offsets.last = std::min(offsets.last, last);
    missing -= offsets.size();
    parts.push_back(offsets);
    return true;
  }

  /// Returns where a fetch ends that has enough records with `offset`.
  std::int64_t round_up(const Range& range, std::int64_t offset) const {
    if (is_strict) return offset;
    if (range.count > 0) return range.unit.last;
    return std::ranges::lower_bound(spans, offset, {}, &LogSpan::last)->last;
  }
};

std::optional<Offsets> Window::wanted(const Demand& demand, const Rules& rules,
                                      std::int64_t log_end) const {
  if (start_ >= log_end || demand.max_records <= 0) return std::nullopt;
  Offsets offsets{end(), -1};
  std::int64_t missing = demand.max_records;
  for (const Range& range : ranges_) {
    if (range.state != RecordState::available) continue;
    const std::int64_t records = std::min(missing, range.size());
    const bool takes_unit = !demand.is_strict && range.count > 0;
    offsets.first = std::min(offsets.first, range.first);
    offsets.last = takes_unit ? range.unit.last : range.first + records - 1;
    missing -= records;
    if (missing == 0) break;
  }

  const std::int64_t fresh = std::min(missing, rules.locks_max - (end() - start_));
  if (fresh > 0) offsets.last = end() + fresh - 1;
  offsets.last = std::min({offsets.last, log_end - 1, start_ + demand.reach - 1});
  return offsets.last < offsets.first ? std::nullopt : std::optional(offsets);
}

void Window::select(Selection& selection, std::int64_t from) const {
  for (const Range& range : ranges_) {
    const Offsets offsets{std::max(range.first, from), std::min(range.last, selection.last)};
    if (range.state != RecordState::available || offsets.size() <= 0) continue;
    if (!selection.add(range, offsets)) return;
  }
}

/// Extends the window by whole batches, until it has `records` more records or is full.
void Window::admit(const Demand& demand, std::int64_t records, std::span<const LogSpan> spans,
                   const Rules& rules) {
  const std::int64_t size_max = std::min<std::int64_t>(rules.locks_max, demand.reach);
  bool continues_unit = false;
  for (const LogSpan& span : spans) {
    if (records <= 0 || end() - start_ >= size_max) return;
    if (span.last < end()) continue;
    if (!span.is_deliverable) {
      ranges_.push_back({{end(), span.last}});
      move_to(ranges_.back(), RecordState::archived);
      continues_unit = false;
      continue;
    }

    const Offsets added{end(), std::min(span.last, start_ + demand.reach - 1)};
    if (!continues_unit) ranges_.push_back({added, RecordState::available, 0, added});
    Range& range = ranges_.back();
    range.last = added.last;
    range.unit.last = added.last;
    records -= added.size();
    continues_unit = demand.is_strict || range.size() < demand.batch_size;
  }
}

std::vector<protocol::AcquiredRecords> Window::acquire(const MemberId& member, const Demand& demand,
                                                       std::span<const LogSpan> spans,
                                                       const Rules& rules, Time now) {
  ENSURE(demand.max_records > 0);
  ENSURE(!spans.empty());
  ENSURE(spans.front().first <= end());
  // Known bug: a window that was loaded in the middle of a batch gets the whole batch again.
  if (bug(bugs::kafka_19954) && version_ == 0 && spans.front().first < start_) {
    const Offsets again{spans.front().first, start_ - 1};
    ranges_.insert(ranges_.begin(), {again, RecordState::available, 0, again});
    start_ = again.first;
  }

  std::vector<Offsets> gaps;
  for (const LogSpan& span : spans) {
    if (!span.is_deliverable) gaps.push_back({span.first, span.last});
  }
  change(gaps, [this](Range& range, std::size_t) {
    if (range.state == RecordState::available) move_to(range, RecordState::archived);
  });

  const std::int64_t last = std::min(spans.back().last, start_ + demand.reach - 1);
  Selection selection{demand, rules, spans, last, demand.max_records};
  select(selection, spans.front().first);
  const std::int64_t old_end = end();
  selection.missing = std::min(selection.missing, rules.locks_max - (old_end - start_));
  if (selection.missing > 0 && !selection.is_throttled) {
    admit(demand, selection.missing, spans, rules);
    select(selection, old_end);
  }

  std::vector<protocol::AcquiredRecords> acquired;
  change(selection.parts, [&](Range& range, std::size_t) {
    ENSURE(range.state == RecordState::available);
    range.state = RecordState::acquired;
    ++range.count;
    range.owner = member;
    range.deadline = after(now, rules.lock_duration);
    tally_.acquired += range.size();
    acquired.push_back({range.first, range.last, range.count});
  });
  settle();
  return acquired;
}

}  // namespace faultline::share
