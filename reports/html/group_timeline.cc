#include "reports/html/group_timeline.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "base/sort.h"

namespace faultline::reports {

std::string group_of(const checkers::Finding& finding) {
  const auto group = std::ranges::find(finding.also_about, "group", &checkers::Subject::kind);
  return group == finding.also_about.end() ? std::string() : group->name;
}

GroupTimeline group_timeline(const Diagram& diagram, const checkers::LogHistory& history,
                             std::string_view group, std::string_view partition) {
  using checkers::OperationKind;
  if (group.empty()) return {};

  GroupTimeline timeline{.name = std::string(group)};
  // Maps each process to its indices in `timeline.owners`.
  std::map<std::int32_t, std::vector<std::size_t>> held;
  for (std::uint32_t index = 0; index < history.operations.size(); ++index) {
    const checkers::LogOperation& done = history.operations[index];
    const checkers::OperationDetails& details = history.details_of(done);
    if (history.groups[details.group] != group) continue;

    const Operation& drawn = diagram.operations.at(index);
    const bool ok = done.outcome == checkers::Outcome::ok;
    const bool assigns = ok && done.kind == OperationKind::rebalance;
    const bool fetches = ok && done.kind == OperationKind::offset_fetch;
    if (assigns || (ok && done.kind == OperationKind::subscribe)) {
      for (const std::size_t position : std::exchange(held[done.process], {}))
        timeline.owners[position].end = drawn.end;
    }

    for (const checkers::LogRecord& record : history.records_of(done)) {
      const std::string name(history.partition_name(record.partition));
      const bool offending = drawn.offending && (partition.empty() || partition == name);
      if (assigns) {
        held[done.process].push_back(timeline.owners.size());
        timeline.owners.push_back(
            {name, drawn.lane, details.generation, drawn.end, diagram.end, offending});
      } else if (fetches || done.kind == OperationKind::commit) {
        timeline.offsets.push_back({name, drawn.lane, details.generation, drawn.end, record.offset,
                                    index, done.outcome, fetches, offending});
      }
    }
  }

  sort_range(timeline.offsets, {},
             [](const GroupOffset& it) { return std::tie(it.at, it.operation, it.partition); });
  return timeline;
}

}  // namespace faultline::reports
