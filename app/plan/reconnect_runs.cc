#include "app/plan/reconnect_runs.h"

#include <algorithm>

namespace faultline::harness {
namespace {

const PlannedRun* run_of_kind(const MatrixRow& row, FaultCategory category) {
  const auto found = std::ranges::find(row.runs, category, &PlannedRun::category);
  return found == row.runs.end() ? nullptr : &*found;
}

/// Returns the last row with which the program opens a connection, or nullptr.
const MatrixRow* handshake_with(const std::string& server, std::span<const MatrixRow> rows,
                                const WireTrace& baseline) {
  const MatrixRow* last = nullptr;
  for (const MatrixRow& row : rows) {
    const auto seen = baseline.rows.find(row.name);
    if (seen == baseline.rows.end() || seen->second.server != server ||
        !seen->second.opens_connections)
      continue;
    if (last == nullptr ||
        seen->second.times().front() > baseline.rows.at(last->name).times().front())
      last = &row;
  }
  return last;
}

}  // namespace

std::vector<PlannedRun> reconnect_runs(std::span<const MatrixRow> rows, const WireTrace& baseline) {
  std::vector<PlannedRun> runs;
  std::set<std::string> servers;
  for (const MatrixRow& row : rows) {
    const auto seen = baseline.rows.find(row.name);
    const PlannedRun* breaks = run_of_kind(row, FaultCategory::lost_response);
    if (seen == baseline.rows.end() || breaks == nullptr) continue;
    const RequestRow& wait = seen->second;
    const MatrixRow* handshake = handshake_with(wait.server, rows, baseline);
    if (!(wait.blocks || wait.kind->purpose == Purpose::fetch) || handshake == nullptr ||
        !servers.insert(wait.server).second)
      continue;

    for (const FaultCategory category : {FaultCategory::lost_response, FaultCategory::sigterm}) {
      const PlannedRun* second = run_of_kind(*handshake, category);
      if (second == nullptr) continue;
      PlannedRun& run = runs.emplace_back(*breaks);
      run.category = FaultCategory::pairs;
      run.faults.emplace_back(second->faults.front()).at = breaks->faults.front().at;
      run.wait += short_fault_time;
    }
  }
  return runs;
}

}  // namespace faultline::harness
