#include "harness/report/history_files.h"

#include <fmt/format.h>
#include <algorithm>
#include <iterator>
#include <set>
#include "reports/spacetime.h"
#include "reports/text.h"
#include "reports/timeline.h"

namespace faultline::harness {
namespace {

// At most this many kinds of finding get a timeline. Each timeline shows the first finding of its
// kind.
constexpr std::size_t max_timelines = 6;

// A picture must fit on a screen, so it shows only the witness operations. The timeline shows the
// surrounding operations.
constexpr reports::SceneLimits picture_limits{
    .max_operations = 0, .max_faults = 8, .max_events = 12};

std::vector<RunEvent> events_between(std::span<const RunEvent> events, Weight least, Weight most) {
  std::vector<RunEvent> chosen;
  std::ranges::copy_if(events, std::back_inserter(chosen), [&](const RunEvent& one) {
    return one.weight >= least && one.weight <= most;
  });
  return chosen;
}

// The most useful picture is of the first finding that has client operations as its witness.
std::string picture_of(const RunResult& result, std::span<const RunEvent> events) {
  const auto shown = std::ranges::find_if(
      result.findings, [](const checkers::Finding& one) { return !one.witness.empty(); });
  return reports::spacetime_dot(
      result.history, shown == result.findings.end() ? result.findings.front() : *shown,
      events_between(events, Weight::notable, Weight::alarming), picture_limits);
}

// A timeline shows only the servers' log lines, because the other events repeat the same
// information.
std::string timelines_of(const RunResult& result, std::span<const RunEvent> events) {
  const std::vector<RunEvent> logged = events_between(events, Weight::detail, Weight::detail);
  std::string text;
  std::set<std::string> kinds;
  std::vector<checkers::Finding> findings = result.findings;
  std::ranges::move(result.tolerated_losses(), std::back_inserter(findings));
  for (const checkers::Finding& finding : findings) {
    if (kinds.size() == max_timelines || !kinds.insert(finding.anomaly).second) continue;
    text += fmt::format("{}{}:\n", text.empty() ? "" : "\n", finding.anomaly);
    text += reports::timeline_text(result.history, finding, logged);
  }
  return text;
}

std::string witnesses_of(const RunResult& result) {
  std::string text;
  for (const checkers::Finding& finding : result.findings) {
    text +=
        fmt::format("{}: {}\n", finding.anomaly, to_text(finding.sentence, result.history.names));
    for (const std::uint32_t index : finding.witness) {
      const reports::Operation& operation = result.operations.at(index);
      text += fmt::format("  {} to {}  {}: {}\n", checkers::seconds_text(operation.begin),
                          checkers::seconds_text(operation.end), operation.lane, operation.text);
    }
  }
  return text;
}

}  // namespace

HistoryFiles history_files(const RunResult& result, std::span<const RunEvent> events) {
  if (!result.is_log) return {result.history_text(), witnesses_of(result), ""};
  return {result.history_text(), timelines_of(result, events),
          result.findings.empty() ? "" : picture_of(result, events)};
}

}  // namespace faultline::harness
