// Measures how much a history has tested. See Vacuity in checkers/verdict.h.
#include <algorithm>

#include "checkers/log/log_model.h"

namespace faultline::checkers {

namespace {

// Counts the faults that overlap at least one operation. Operations are sorted by invocation, so a
// prefix maximum gives the latest end among those begun by a given time. An operation that never
// completed counts only at its invocation. Otherwise one hung client would overlap every later
// fault.
std::uint64_t overlapping_faults(const LogHistory& history) {
  std::vector<Time> latest_end;
  latest_end.reserve(history.operations.size());
  for (const LogOperation& operation : history.operations) {
    const Time end =
        operation.completion_index == no_event ? operation.invoked : operation.completed;
    latest_end.push_back(latest_end.empty() ? end : std::max(end, latest_end.back()));
  }

  std::uint64_t count = 0;
  for (const FaultInterval& fault : history.faults) {
    const auto after = std::partition_point(
        history.operations.begin(), history.operations.end(),
        [&](const LogOperation& operation) { return operation.invoked <= fault.end; });
    const auto began = static_cast<std::size_t>(after - history.operations.begin());
    if (began > 0 && latest_end[began - 1] >= fault.begin) ++count;
  }
  return count;
}

void count_operations(const HistoryOverview& overview, Vacuity& vacuity) {
  for (const auto& tallies : overview.tallies) {
    vacuity.ok += tallies[static_cast<std::size_t>(Outcome::ok)].operations;
    vacuity.failed += tallies[static_cast<std::size_t>(Outcome::fail)].operations;
    vacuity.indefinite += tallies[static_cast<std::size_t>(Outcome::indefinite)].operations;
  }

  for (const OperationKind kind : {OperationKind::send, OperationKind::poll, OperationKind::txn}) {
    const HistoryOverview::Tally& ok = overview.tally(kind, Outcome::ok);
    vacuity.acknowledged += ok.sent;
    vacuity.records_read += ok.polled;
    if (kind != OperationKind::poll) vacuity.sends += overview.count(kind);
    if (kind != OperationKind::send) vacuity.polls += overview.count(kind);
    if (kind != OperationKind::send) vacuity.ok_polls += ok.operations;
  }
}

// Moves successful sends without a durability promise from the indefinite count to the ok count.
// `HistoryOverview` treats them as indefinite, as the checker's rules do.
void count_unpromised_sends(const LogHistory& history, const LogModel& model, Vacuity& vacuity) {
  for (const LogOperation& operation : history.operations) {
    if (!operation.unpromised_ok) continue;
    --vacuity.indefinite;
    ++vacuity.ok;
    const bool acknowledged = operation.acks == Acks::leader;
    for (auto [r, end] = history.sent_range(operation); r < end; ++r) {
      ++(acknowledged ? vacuity.acknowledged : vacuity.sent_acks_0);
      if (model.values[model.value_rows[r]].first_ok_read == no_row) continue;
      ++(acknowledged ? vacuity.acknowledged_read : vacuity.sent_acks_0_read);
    }
  }
}

}  // namespace

Vacuity measure_vacuity(const LogHistory& history, const LogModel& model) {
  Vacuity vacuity;
  vacuity.operations = history.operations.size();
  vacuity.partitions = history.partitions.size();
  vacuity.faults = history.faults.size();
  if (!history.faults.empty()) vacuity.faults_overlapping = overlapping_faults(history);

  count_operations(model.overview, vacuity);
  vacuity.acknowledged_read = model.acknowledged_read;
  if (vacuity.indefinite > 0) count_unpromised_sends(history, model, vacuity);

  for (std::size_t p = 0; p < history.partitions.size(); ++p) {
    if (!model.read_partitions[p]) vacuity.never_polled.push_back(history.partitions[p]);
    if (model.overview.partitions[p].final_read == no_row)
      vacuity.never_read_to_end.push_back(history.partitions[p]);
  }
  return vacuity;
}

}  // namespace faultline::checkers
