// How a lock ends or is renewed (KIP-1222): by an acknowledgement, by its deadline, or with its
// session. The error codes are those of Apache Kafka 4.4.
#include <algorithm>

#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/share/delivery/window.h"

namespace faultline::share {
namespace {

using protocol::AcknowledgeType;

/// Acknowledgements as runs of offsets with one type each.
struct TypedRuns {
  std::vector<Offsets> offsets;
  std::vector<AcknowledgeType> types;

  void add(Offsets run, AcknowledgeType type) {
    if (run.last < run.first) return;
    if (!types.empty() && types.back() == type && offsets.back().last == run.first - 1) {
      offsets.back().last = run.last;
      return;
    }
    offsets.push_back(run);
    types.push_back(type);
  }
};

TypedRuns runs_from(std::int64_t lowest, Acknowledgements acks) {
  TypedRuns runs;
  for (const auto& [first, last, types] : acks) {
    for (std::size_t i = 0; i < types.size(); ++i) {
      const std::int64_t offset = first + static_cast<std::int64_t>(i);
      runs.add({std::max(offset, lowest), types.size() == 1 ? last : offset}, types[i]);
    }
  }
  return runs;
}

/// Returns how many ranges `runs` add at most. Requires: they lie inside `ranges`.
std::size_t growth_by(const TypedRuns& runs, const std::vector<Range>& ranges) {
  std::size_t splits = 0;
  std::int64_t previous_end = -1;
  for (const auto& [first, last] : runs.offsets) {
    const Range& lowest = *std::ranges::lower_bound(ranges, first, {}, &Range::last);
    const Range& highest = *std::ranges::lower_bound(ranges, last, {}, &Range::last);
    if (first != lowest.first && first != previous_end) ++splits;
    if (last != highest.last) ++splits;
    previous_end = last + 1;
  }
  const bool moves_start = runs.offsets.front().first == ranges.front().first &&
                           runs.types.front() == AcknowledgeType::accept;
  return moves_start && splits > 0 ? splits - 1 : splits;
}

RecordState state_after_failure(const Rules& rules) {
  return rules.has_dead_letters ? RecordState::archiving : RecordState::archived;
}

}  // namespace

Outcome<> check_form(Acknowledgements acks, bool is_renewal) {
  const AcknowledgeType highest = is_renewal ? AcknowledgeType::renew : AcknowledgeType::reject;
  std::int64_t previous = -1;
  for (const auto& [first, last, types] : acks) {
    if (first < previous || last < first)
      return ApiError(ErrorCode::invalid_request, "the acknowledged offsets must ascend");
    if (types.empty() || (types.size() > 1 && last - (std::ssize(types) - 1) != first))
      return ApiError(ErrorCode::invalid_request, "a range needs one type, or one for each offset");
    for (const AcknowledgeType type : types) {
      if (type < AcknowledgeType::gap || type > highest)
        return ApiError(ErrorCode::invalid_request, "a type must be 0 to 3, or 4 with IsRenewAck");
    }
    previous = last;
  }
  return {};
}

Outcome<> Window::check_owner(const MemberId& member, std::span<const Offsets> parts) const {
  if (ranges_.empty()) return ApiError(ErrorCode::invalid_record_state, "no record is in flight");
  std::int64_t previous = -1;
  for (const Offsets& part : parts) {
    if (part.last >= end())
      return ApiError(ErrorCode::invalid_request, "an offset is above the records in flight");
    if (part.first <= previous)
      return ApiError(ErrorCode::invalid_record_state, "an offset is acknowledged twice");
    previous = part.last;

    auto range = std::ranges::lower_bound(ranges_, part.first, {}, &Range::last);
    for (; range != ranges_.end() && range->first <= part.last; ++range) {
      if (range->state == RecordState::acquired && range->owner == member) continue;
      return ApiError(
          ErrorCode::invalid_record_state,
          "the member has no lock on offset " + std::to_string(std::max(range->first, part.first)));
    }
  }
  return {};
}

Outcome<> Window::acknowledge(const MemberId& member, Acknowledgements acks, const Rules& rules,
                              Time now, std::size_t ranges_max) {
  const TypedRuns runs = runs_from(std::max(start_, log_start_), acks);
  if (runs.types.empty()) return {};
  TRY(check_owner(member, runs.offsets));
  if (!rules.may_renew && std::ranges::count(runs.types, AcknowledgeType::renew) > 0)
    return ApiError(ErrorCode::invalid_record_state, "share.renew.acknowledge.enable is false");
  if (ranges_.size() + growth_by(runs, ranges_) > ranges_max)
    return ApiError(ErrorCode::kafka_storage_error, "share.leader.max.bytes is reached");

  change(runs.offsets,
         [&](Range& range, std::size_t run) { apply(range, runs.types[run], rules, now); });
  settle();
  return {};
}

void Window::apply(Range& range, AcknowledgeType type, const Rules& rules, Time now) {
  switch (type) {
    case AcknowledgeType::gap: return move_to(range, RecordState::archived);
    case AcknowledgeType::accept:
      tally_.accepted += range.size();
      return move_to(range, RecordState::acknowledged);
    case AcknowledgeType::release:
      tally_.released += range.size();
      return end_attempt(range, rules);
    case AcknowledgeType::reject:
      tally_.rejected += range.size();
      return move_to(range, state_after_failure(rules));
    case AcknowledgeType::renew:
      tally_.renewed += range.size();
      range.deadline = after(now, rules.lock_duration);
  }
}

void Window::end_attempt(Range& range, const Rules& rules) {
  ENSURE(range.state == RecordState::acquired);
  if (range.count < rules.delivery_limit) return move_to(range, RecordState::available);
  reachable(probes::share_attempts_exhausted);
  tally_.exhausted += range.size();
  range.is_exhausted = true;
  move_to(range, state_after_failure(rules));
}

bool Window::expire(const Rules& rules, Time now) {
  const std::uint64_t before = version_;
  for (Range& range : ranges_) {
    if (range.deadline > now) continue;
    // Known bug: the lock of an accepted record runs on until the write of the state has ended.
    if (bug(bugs::kafka_19476) && range.state == RecordState::acknowledged &&
        range.changed_in > stored_version_) {
      range.state = RecordState::acquired;
      range.unit = range;  // Finished ranges merge across their units.
    }
    if (range.state != RecordState::acquired) continue;

    reachable(probes::share_lock_expired);
    tally_.expired += range.size();
    end_attempt(range, rules);
  }
  if (version_ == before) return false;
  settle();
  return true;
}

bool Window::release(const MemberId& member, const Rules& rules) {
  const std::uint64_t before = version_;
  for (Range& range : ranges_) {
    if (range.state == RecordState::acquired && range.owner == member) end_attempt(range, rules);
  }
  if (version_ == before) return false;
  settle();
  return true;
}

}  // namespace faultline::share
