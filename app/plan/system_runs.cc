#include "app/plan/system_runs.h"

#include <algorithm>

namespace faultline::harness {
namespace {

/// A write within a transaction takes effect only with its commit, which has a row of its own.
bool takes_effect(const std::string& name, const RequestRow& row, const WireTrace& baseline) {
  if (row.kind->purpose == Purpose::fetch) return !row.after.empty();
  return row.kind->purpose == Purpose::write &&
         (row.server.empty() || std::ranges::any_of(baseline.calls, [&](const ServerCall& call) {
            return call.row == name && call.has_taken_effect;
          }));
}

bool is_required_at(const PlannedRun& run, const RequestRow& row, bool has_effect) {
  const bool is_write = row.kind->purpose == Purpose::write;
  const std::string& variant = run.cell->variant;
  switch (*run.category) {
    case FaultCategory::kill: return has_effect && (is_write || variant == "after");
    case FaultCategory::lost_response: return has_effect && is_write;
    // A caller gives up on another service or on a message, and rarely on its database.
    case FaultCategory::late_request:
      return has_effect && (variant == "short" || is_http(*row.kind) || !is_write);
    case FaultCategory::error_response: return row.kind->purpose != Purpose::fetch;
    case FaultCategory::server_down:
    case FaultCategory::outage: return has_effect && is_write;
    default: return false;
  }
}

/// A kill after a request has the shortest explanation.
std::vector<PlannedRun> with_kill_after_first(std::vector<PlannedRun> runs) {
  const auto kill = std::ranges::find(
      runs, "after", [](const PlannedRun& run) -> std::string_view { return run.cell->variant; });
  if (kill != runs.end()) std::rotate(runs.begin(), kill, kill + 1);
  return runs;
}

/// Returns a text that the runs share of which one is enough.
std::string group_of(const PlannedRun& run, const RequestRow& row) {
  const Cell& cell = *run.cell;
  if (cell.category == FaultCategory::server_down || cell.category == FaultCategory::outage)
    return row.server;
  return cell.row +
         (cell.category == FaultCategory::error_response ? run.faults.front().when : cell.variant);
}

}  // namespace

std::vector<PlannedRun> system_runs(std::span<const MatrixRow> rows, const FaultSetting& setting) {
  std::vector<PlannedRun> runs;
  std::set<std::pair<FaultCategory, std::string>> groups;
  for (const RowPhase phase : {RowPhase::work, RowPhase::wait}) {
    for (const MatrixRow& row : rows) {
      const auto seen = setting.baseline.rows.find(row.name);
      if (row.phase != phase || seen == setting.baseline.rows.end()) continue;

      const bool has_effect = takes_effect(row.name, seen->second, setting.baseline);
      for (const PlannedRun& run : with_kill_after_first(row.runs)) {
        if (!is_required_at(run, seen->second, has_effect) ||
            !groups.emplace(*run.category, group_of(run, seen->second)).second)
          continue;
        runs.push_back(run);
      }
    }
  }

  // A sweeper may repeat much later what has an unknown outcome. That wait is too costly for each
  // run.
  auto settling = std::ranges::find(runs, FaultCategory::lost_response, &PlannedRun::category);
  if (settling == runs.end()) settling = runs.begin();
  if (settling != runs.end()) settling->settles = true;
  return runs;
}

}  // namespace faultline::harness
