#include "app/plan/retarget.h"

#include <algorithm>

#include "app/plan/file_kills.h"
#include "harness/faults/topology.h"

namespace faultline::harness {
namespace {

const FaultSpec* anchor_of(const Scenario& scenario) {
  const FaultSpec* anchor = nullptr;
  for (const FaultSpec& fault : scenario.faults) {
    if (!fault.when.empty() && (anchor == nullptr || fault.at.low < anchor->at.low))
      anchor = &fault;
  }
  return anchor;
}

Scenario moved_to(const Moment& moment, const InjectionTime& time, const Scenario& saved,
                  const FaultSpec& anchor) {
  // The shrinker may have moved or removed the fault that `retarget_from` belongs to.
  const Duration origin = std::max(anchor.at.low, saved.retarget_from.value_or(Duration{}));
  const Duration shift = time.reached - origin;

  Scenario moved = saved;
  moved.retarget_from = time.reached;
  moved.duration = std::chrono::ceil<std::chrono::seconds>(
      std::max<Duration>(saved.duration + shift, time.reached + 1s));
  for (FaultSpec& fault : moved.faults) {
    const bool has_same_trigger = fault.when == anchor.when && fault.at == anchor.at;
    const Duration at = has_same_trigger ? time.armed : std::max(fault.at.low + shift, Duration{});
    fault.at = {at, at};
    if (has_same_trigger) fault.when = moment.probe().name;
    if (has_same_trigger) fault.occurrence = time.occurrence;
  }
  return moved;
}

// A changed program may use other calls and files, so each of its gaps is tried.
std::vector<Scenario> moved_to_files(const Scenario& saved, const FaultSpec& anchor,
                                     std::span<const Baseline> baselines) {
  std::vector<Scenario> variants;
  for (const Baseline& baseline : baselines) {
    const std::vector<FileGap> gaps = file_gaps_in(baseline.trace);
    for (std::size_t index = 0; index < std::min(gaps.size(), required_file_kills_max); ++index)
      variants.push_back(moved_to(gaps[index].moment, gaps[index].time, saved, anchor));
  }
  return variants;
}

/// A fault that names its request finds it at any time, but the first one may have no work. A fix
/// must also hold for the input that the shrinker has left out.
std::vector<Scenario> moved_within_row(Scenario saved, const FaultSpec& anchor,
                                       const RequestKind& kind,
                                       std::span<const Baseline> baselines) {
  for (Program& program : programs_of(saved)) program.input_limit.reset();
  std::vector<Scenario> variants{saved};
  for (FaultSpec& fault : variants.front().faults) fault.at = {};

  const Moment moment{&kind, kind.after.name == anchor.when};
  for (const auto& [trace, expectation] : baselines) {
    if (!trace.rows.contains(anchor.request) || trace.input.empty()) continue;
    const std::vector<Time>& times = trace.rows.at(anchor.request).times(moment.is_after);
    for (const std::size_t quarter : {0U, 1U, 2U}) {
      const auto next =
          std::ranges::lower_bound(times, trace.input[trace.input.size() * quarter / 4].written);
      if (next == times.end()) continue;
      const Reached target{*next, next == times.begin() ? trace.began : *std::prev(next)};
      Scenario moved = moved_to(moment, time_for(target, trace), saved, anchor);
      if (std::ranges::count(variants, moved) == 0) variants.push_back(std::move(moved));
    }
  }
  return variants;
}

}  // namespace

Scenario as_saved_failure(Scenario failed, const std::map<std::string, std::int64_t>& injected) {
  std::erase_if(failed.faults, [&](const FaultSpec& one) { return !injected.contains(one.id); });
  failed.retarget_from = Duration{};
  if (const FaultSpec* anchor = anchor_of(failed))
    failed.retarget_from = std::chrono::floor<std::chrono::microseconds>(
        Duration(injected.at(anchor->id)) - anchor->delay->low);
  return failed;
}

std::vector<Scenario> retarget(const Scenario& saved, std::span<const Baseline> baselines) {
  const FaultSpec* anchor = anchor_of(saved);
  const RequestKind* kind = anchor == nullptr ? nullptr : kind_with_probe(anchor->when);
  // A fault in a turn counts requests, so a change of the program's pace does not move it.
  if (kind == nullptr || anchor->turn > 0) return {};
  if (is_of_file(*kind)) return moved_to_files(saved, *anchor, baselines);

  if (!anchor->request.empty()) return moved_within_row(saved, *anchor, *kind, baselines);

  // Whether a loss needs the kill before or after the request can depend on a few milliseconds.
  const bool tries_both_sides = anchor->kind == FaultKind::kill && anchor->node == actor;
  std::vector<Scenario> variants;
  for (const Occurrence occurrence :
       {Occurrence::busiest, Occurrence::first, Occurrence::last, Occurrence::middle}) {
    for (const Baseline& baseline : baselines) {
      for (const auto& [key, times] : baseline.trace.moments) {
        if (tries_both_sides ? !kind->has_probe(key.first) : key.first != anchor->when) continue;
        const Moment moment{kind, kind->after.name == key.first, key.second};
        Scenario moved =
            moved_to(moment, time_of(occurrence, moment, baseline.trace), saved, *anchor);
        if (moved.faults != saved.faults && std::ranges::count(variants, moved) == 0)
          variants.push_back(std::move(moved));
      }
    }
  }
  return variants;
}

}  // namespace faultline::harness
