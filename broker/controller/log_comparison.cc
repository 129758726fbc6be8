#include "broker/controller/log_comparison.h"

#include <algorithm>

namespace faultline::controller {

namespace {

/// Returns whether the log is in a failed data directory. Such a log may come back intact.
bool is_offline(const LogState& log) { return log.end.offset < 0 && log.torn; }

}  // namespace

bool logs_may_be_compared(const metadata::PartitionRecord& partition, const LogReports& reports) {
  const auto has_reported = [&](BrokerId replica) { return reports.states.contains(replica); };
  const auto is_reachable = [&](BrokerId replica) {
    return has_reported(replica) && !is_offline(reports.states.at(replica));
  };
  if (!std::ranges::all_of(reports.active, has_reported)) return false;

  bool any_open = false;
  bool any_torn = false;
  std::optional<LogEnd> damaged_up_to;
  for (const BrokerId member : partition.last_known_elr) {
    if (!is_reachable(member)) return false;
    const LogState& log = reports.states.at(member);
    // The replica's disk has failed, but the log may open at the next start.
    if (log.end.offset < 0 && !log.former_end) return false;
    any_open = any_open || !log.former_end;
    any_torn = any_torn || log.torn;
    damaged_up_to = std::max(damaged_up_to, log.former_end);
  }
  if (!any_torn && !damaged_up_to) return true;

  const bool members_are_majority = 2 * partition.last_known_elr.size() > partition.replicas.size();
  if (!(any_open && members_are_majority) && !std::ranges::all_of(partition.replicas, is_reachable))
    return false;
  if (!damaged_up_to || (any_open && !reports.acknowledges_unsynced)) return true;
  return std::ranges::any_of(reports.states, [&](const auto& report) {
    return report.second.end.offset >= 0 && report.second.end >= *damaged_up_to;
  });
}

}  // namespace faultline::controller
