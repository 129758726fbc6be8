#include "app/plan/file_kills.h"
#include "app/trace/trace_view.h"

#include <algorithm>

namespace faultline::harness {
namespace {

constexpr std::size_t file_gaps_max = 60;
// If the program never pauses, one form has many gaps. They must not crowd the other forms out.
constexpr std::size_t similar_gaps_first = 3;
// Calls on files take microseconds, so after this time the program has waited for something.
constexpr Duration file_pause_min = 1ms;

/// The kind of a call as an index into request_kinds::of_files, and the shape of its file.
using CallForm = std::pair<std::ptrdiff_t, std::string>;
/// The calls on both sides. The first is missing after a pause, in which other output may come.
using GapForm = std::pair<std::optional<CallForm>, CallForm>;

CallForm form_of_call(const FileCall& call) {
  using request_kinds::of_files;
  return {std::ranges::find(of_files, call.kind) - of_files, call.before.context.path};
}

struct SimilarGaps {
  std::vector<const FileCall*> calls;                 // Those at whose probes the gaps are.
  std::map<std::size_t, std::size_t> between_pauses;  // Their number in each series of calls.

  /// The program may pause within the work for a record, or work on a whole batch at once.
  std::size_t count_in_cycle(std::size_t records) const {
    std::map<std::size_t, std::size_t> series_with;
    for (const auto& [series, count] : between_pauses) ++series_with[count];
    // The first and the last series may be cut short.
    const auto usual = std::ranges::find_if(series_with, [](auto one) { return one.second > 1; });
    const std::size_t of_series = (usual != series_with.end() ? usual : series_with.begin())->first;
    return std::max(of_series, records > 0 ? (calls.size() + records / 2) / records : 1);
  }
};

std::map<GapForm, SimilarGaps> gaps_by_form(TraceView<const RunTrace, const FileTrace> baseline) {
  std::map<GapForm, SimilarGaps> all;
  std::map<std::size_t, std::pair<const FileCall*, std::size_t>> of_process;
  std::size_t series_count = 0;
  for (const FileCall& call : baseline.files().file_calls) {
    // A run skips no time while its fault waits.
    const Time at = call.before.at;
    if (baseline.run().skipped.between(baseline.run().began, at) > at - baseline.run().began) break;
    if (!call.has_returned || !call.has_taken_effect) continue;

    const FileCall* previous = std::exchange(of_process[call.start].first, &call);
    std::size_t& series = of_process[call.start].second;
    const auto add = [&](std::optional<CallForm> first, const FileCall& probed) {
      if (probed.kind == &request_kinds::file_sync) return;  // It changes nothing for a kill.
      SimilarGaps& gaps = all[{std::move(first), form_of_call(call)}];
      gaps.calls.push_back(&probed);
      ++gaps.between_pauses[series];
    };
    if (previous != nullptr) add(form_of_call(*previous), *previous);
    if (previous != nullptr && at - previous->after.at < file_pause_min) continue;
    series = ++series_count;
    add(std::nullopt, call);
  }
  return all;
}

/// The probes follow each other so closely that a replay with a debugger or a smaller cluster would
/// hit another one. So the fault is armed in the last pause, and counts from there.
InjectionTime time_in_series(const Reached& target, const Moment& moment,
                             TraceView<const RunTrace, const WireTrace> baseline) {
  const std::vector<Reached>& times = *moment.times_in(baseline.wire());
  auto first = std::ranges::find(times, target.occurrence, &Reached::occurrence);
  ENSURE(first != times.end());
  while (first != times.begin() && first->at - first->previous < 10 * file_pause_min) --first;

  const auto since_begin = [&](Time time) {
    return std::chrono::floor<std::chrono::microseconds>(time - baseline.run().began);
  };
  return {.armed = since_begin(first->previous + (first->at - first->previous) / 2),
          .reached = since_begin(target.at),
          .occurrence = static_cast<std::int64_t>(target.occurrence - first->occurrence) + 1};
}

}  // namespace

std::vector<FileGap> file_gaps_in(const AppTrace& baseline) {
  // A removal or a rename often commits something, and so does the last of several writes to a
  // file. Among those writes, a small one is usually the header of the next.
  using Rank = std::tuple<bool, bool, std::ptrdiff_t, std::int64_t, std::size_t>;
  std::multimap<Rank, FileGap> by_rank;

  const std::map<GapForm, SimilarGaps> all = gaps_by_form(baseline);
  for (const auto& [form, gaps] : all) {
    const bool is_after = form.first.has_value();
    const std::size_t count =
        is_after ? std::min(gaps.count_in_cycle(baseline.input.size()), file_gaps_max) : 1;
    // A run with faults has the baseline's input only at first.
    const auto early = static_cast<std::size_t>(std::ranges::count_if(gaps.calls, [&](auto* call) {
      return call->after.at < baseline.first_part_ended.value_or(baseline.last_output());
    }));
    const std::size_t first = (std::max(early, count) - count) / 2;

    for (std::size_t index = 0; index < count; ++index) {
      const FileCall& call = *gaps.calls.at(first + index);
      const CallForm own = form_of_call(call);
      const Moment moment{call.kind, is_after, local_files};
      FileGap gap{moment, time_in_series(is_after ? call.after : call.before, moment, baseline)};

      // A batch hits any call of that form.
      const auto has_own = [&](const auto& other) { return other.first.first == own; };
      if (is_after && count == 1 && early > 1 && std::ranges::count_if(all, has_own) == 1)
        gap.time.target = {local_files, own.second};

      const bool is_inside = call.kind == &request_kinds::file_write && form.first == form.second;
      const auto size = static_cast<std::int64_t>(is_inside ? call.size : 0);
      by_rank.emplace(Rank((is_inside && count > 1) || index >= similar_gaps_first, !is_after,
                           own.first, -size, index),
                      gap);
    }
  }

  std::vector<FileGap> best;
  for (const auto& [rank, gap] : by_rank) {
    if (best.size() < file_gaps_max) best.push_back(gap);
  }
  return best;
}

std::vector<PlannedRun> file_kills(const FaultSetting& setting) {
  constexpr FaultCategory kill = FaultCategory::kill;
  const AppTrace& baseline = setting.baseline;
  std::vector<PlannedRun> runs;
  for (const auto& [moment, time] : file_gaps_in(baseline)) {
    runs.push_back(run_at(kill, forms_of(kill, moment, setting).front(), time));
    if (baseline.began + time.reached >= baseline.first_part_ended.value_or(no_deadline))
      runs.back().input_waits = false;
  }
  return runs;
}

}  // namespace faultline::harness
