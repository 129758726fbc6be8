#include "harness/run/operation_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/formats/write/write_value.h"

namespace faultline::harness {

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
