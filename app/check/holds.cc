#include "app/check/holds.h"
#include "app/trace/trace_view.h"

#include <algorithm>

namespace faultline::harness {
namespace {

constexpr Duration premature_by = 1s;
// A commit so soon after the beginning of an outage may cover only earlier records.
constexpr Duration commit_delay = 500ms;

/// The first copy of an output record, and the last of the inputs that it quotes.
struct Passage {
  Time written;
  const FedRecord* input = nullptr;
};

std::vector<Passage> passages_in(TraceView<const InputTrace, const OutputTrace> trace,
                                 Period period) {
  std::map<std::size_t, const FedRecord*> fed;
  for (const FedRecord& record : trace.inputs().input) {
    for (const std::size_t input : record.inputs) fed.try_emplace(input, &record);
  }

  std::vector<Passage> passages;
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (std::size_t index = 0; index < trace.outputs().output.size(); ++index) {
    const checkers::OutputRecord& record = trace.outputs().output[index];
    if (!seen.emplace(record.topic, record.id).second ||
        !period.contains(trace.outputs().output_times[index]))
      continue;
    const auto input = record.inputs.empty() ? fed.end() : fed.find(record.inputs.back());
    passages.push_back(
        {trace.outputs().output_times[index], input == fed.end() ? nullptr : input->second});
  }
  return passages;
}

}  // namespace

Duration longest_hold(const AppTrace& trace, const TurnTrace* turn) {
  const Period period = turn != nullptr ? turn->period : Period();
  const Time began = std::max(period.from, trace.began);
  Duration longest = turn != nullptr ? turn->longest_backlog_time : trace.longest_backlog_time;
  for (const auto& [written, input] : passages_in(trace, period))
    longest = std::max(longest, written - (input != nullptr ? input->written : began));
  return longest;
}

const InputCommit* premature_commit(const AppTrace& trace, Period period) {
  Duration longest = premature_by;
  std::optional<Time> acknowledged;
  bool has_untraced_output = false;
  for (const auto& [written, input] : passages_in(trace, period)) {
    has_untraced_output = has_untraced_output || input == nullptr;
    if (input == nullptr || written - input->first_acknowledged.value_or(written) <= longest)
      continue;
    acknowledged = input->first_acknowledged;
    longest = written - *acknowledged;
  }

  const std::vector<InputCommit>& commits = trace.commits;
  const auto first_after = [&](Time time) {
    return std::ranges::upper_bound(commits, time, {}, &InputCommit::sent);
  };
  if (acknowledged && first_after(*acknowledged) != commits.begin())
    return &*std::prev(first_after(*acknowledged));
  const auto outage =
      std::ranges::find_if(trace.outages, [&](const auto& one) { return period.contains(one.to); });
  if (!has_untraced_output || outage == trace.outages.end()) return nullptr;

  const auto& [from, to, server] = *outage;
  const auto commit = first_after(from + commit_delay);
  return commit != commits.end() && commit->sent < to ? &*commit : nullptr;
}

}  // namespace faultline::harness
