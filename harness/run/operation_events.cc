#include "harness/run/operation_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/formats/write/write_value.h"
#include "harness/run/run.h"

namespace faultline::harness {
namespace {

// The workload's clock has not begun during the set-up.
Time time_in_workload(const Run& run) {
  return run.has_begun() ? run.since_begin(run.world.now()) : Time{};
}

// Sums metrics with the same id, because a run may have several histories.
void sum_metric(RunResult& result, const Metric& metric) {
  const auto known = std::ranges::find(result.metrics, metric.id, &Metric::id);
  if (known == result.metrics.end()) return result.metrics.push_back(metric);
  known->count += metric.count;
}

}  // namespace

std::uint32_t begin_operation(Run& run) {
  const Time now = time_in_workload(run);
  run.result.operations.push_back({.lane = run.world.name_of(run.world.current_node()),
                                   .begin = now,
                                   .end = now,
                                   .outcome = checkers::Outcome::indefinite});
  return static_cast<std::uint32_t>(run.result.operations.size() - 1);
}

void end_operation(Run& run, std::size_t index, checkers::Outcome outcome) {
  run.result.operations[index].outcome = outcome;
  run.result.operations[index].end = time_in_workload(run);
}

void count_operations(Run& run, std::uint64_t invoked, std::uint64_t succeeded) {
  if (succeeded == 0)
    run.report(
        {.anomaly = std::string(checkers::anomaly::vacuous), .sentence = "no operation succeeded"});
  sum_metric(run.result, {"operations", "operations", invoked});
  sum_metric(run.result, {"operations_ok", "of them ok", succeeded});
}

void add_operation_event(checkers::ObjectHistory& object, RunResult& result, std::uint32_t index,
                         bool completes, std::string_view members) {
  const reports::Operation& operation = result.operations[index];
  auto& names = result.history.names.processes;
  auto process = std::ranges::find(
      names, operation.lane, [](const auto& one) -> const std::string& { return one.second; });
  if (process == names.end())
    process = names.emplace(names.empty() ? 0 : names.rbegin()->first + 1, operation.lane).first;

  const Time at = std::max(completes ? operation.end : operation.begin, Time{});
  std::string json = fmt::format(R"({{"time":{},"op":{},"process":{},"type":"{}",{})",
                                 (at - Time{}).count(), index, process->first,
                                 completes ? to_string(operation.outcome) : "invoke", members);
  if (members.empty())
    formats::append_json_text(operation.text, json += R"("f":"operation","value":)");

  object.events.push_back({at, json + "}"});
  if (!completes) object.operations.push_back(index);
}

void add_described_operations(RunResult& result) {
  std::set<std::tuple<Time, std::uint32_t, bool>> events;
  for (std::uint32_t index = 0; index < result.operations.size(); ++index) {
    events.emplace(result.operations[index].begin, index, false);
    events.emplace(result.operations[index].end, index, true);
  }
  checkers::ObjectHistory& object = result.objects.emplace_back();
  for (const auto& [at, index, completes] : events)
    add_operation_event(object, result, index, completes, {});
}

}  // namespace faultline::harness
