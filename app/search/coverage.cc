#include "app/search/coverage.h"

#include <algorithm>

#include "app/search/sequels.h"

namespace faultline::harness {
namespace {

// In a run of its own, a request may come this much later than in its batch.
constexpr Duration provocation_margin = 15s;
// Each provoked request gets one error. All of them together get this many further ones.
constexpr std::size_t further_errors_max = 6;

/// Returns `parent` with the faults of `cell`, which wait for their request from its beginning.
PlannedRun provoking(const PlannedRun& parent, const PlannedRun& cell, Duration delay) {
  PlannedRun run{.category = FaultCategory::pairs,
                 .faults = parent.faults,
                 .seed = parent.seed,
                 .has_irregular_input = parent.has_irregular_input,
                 .input_until = parent.input_until.value_or(parent.duration()),
                 .input_waits = parent.input_waits,
                 .keeps_refused = parent.keeps_refused,
                 .tables = parent.tables,
                 .cell = cell.cell};
  for (FaultSpec fault : cell.faults) {
    fault.at = parent.faults.front().at;
    run.faults.push_back(std::move(fault));
  }
  const Duration overlap = length_of(parent.faults.front()) - length_of(cell.faults.front());
  run.wait = parent.wait + provocation_margin + delay - std::clamp(overlap, Duration{}, delay);
  return run;
}

/// Returns whether each fault that names a row has hit it. A run may fail before its second fault.
bool has_hit_its_rows(const PlannedRun& planned, const AppRunResult& result) {
  if (result.hit_rows.size() != planned.faults.size()) return false;
  return std::ranges::equal(planned.faults, result.hit_rows,
                            [](const FaultSpec& fault, const std::string& row) {
                              return fault.request.empty() || fault.request == row;
                            });
}

}  // namespace

void MatrixCoverage::add(const PlannedRun& planned, const AppRunResult& result) {
  if (planned.faults.empty() || result.hit_rows.empty()) return;
  // A later fault of a storm may cure what an earlier one has done, so it settles no cell.
  if (planned.category == FaultCategory::storm) return;

  const Cell cell = planned.cell.value_or(cell_of(planned, result.hit_rows.front()));
  const auto row = std::ranges::find(plan_.matrix, cell.row, &MatrixRow::name);
  State state = State::passed;
  if (!planned.cell && row != plan_.matrix.end() && row->needs_last_request)
    state = State::overwritten;
  // A damaged record may be dropped, so its loss in a handler would not have shown.
  if (planned.faults.front().kind == FaultKind::bad_record) state = State::inconclusive;
  if (result.shows_failure()) state = State::failed;
  if (result.outcome == AppOutcome::inconclusive) state = State::inconclusive;
  if (has_missed(planned, result) || !has_hit_its_rows(planned, result)) state = State::not_reached;
  states_[cell] = std::max(states_[cell], state);

  for (const ProvokedRow& one : result.provoked) {
    // A batch has another baseline, which may lack a row of the plan.
    if (std::ranges::count(plan_.matrix, one.name, &MatrixRow::name) > 0) continue;
    // Less is compared after a disturbance, and a request without a response has only one side.
    Provocation found{one,
                      planned,
                      {planned.category == FaultCategory::bad_record,
                       std::ranges::any_of(planned.faults, is_disturbance), one.probes.size() < 2,
                       planned.duration() + Duration(one.delay)}};
    found.parent.keeps_refused =
        planned.category == FaultCategory::refusal && result.has_kept_bad_input;
    Provocation& known = provoked_.try_emplace(one.name, found).first->second;
    if (found.cost < known.cost) known = found;
  }
}

std::vector<MatrixRow> MatrixCoverage::provoked_rows() const {
  std::map<std::string_view, std::size_t> of_verb;
  for (const MatrixRow& row : plan_.matrix) {
    // A verb that names keys has new rows by chance, so one of them is enough.
    if (row.stands_for > 0) of_verb[verb_of_row(row.name)] = rows_per_verb_max - 1;
  }

  std::vector<MatrixRow> rows;
  for (const auto& [name, found] : provoked_) {
    if (of_verb[verb_of_row(name)]++ >= rows_per_verb_max) {
      ++rows.back().stands_for;
      continue;
    }

    const ProvokedRow& seen = found.row;
    RequestRow row{kind_with_probe(seen.probes.front()), seen.server, seen.blocks, seen.is_one_way};
    for (const std::string& probe : seen.probes)
      (probe == row.kind->after.name ? row.after : row.before).emplace_back();
    row.server_kind = kind_named(seen.server_kind);
    row.errors = seen.errors;
    const FaultSetting& setting = plan_.setting_of(seen.application);
    rows.push_back({.name = name,
                    .phase = RowPhase::provoked,
                    .is_of_cluster = seen.server.empty(),
                    .runs = cells_of(name, row, setting, plan_.categories),
                    .application = seen.application,
                    .storm_faults = storm_faults_of(name, row, setting, plan_.categories)});
  }
  return rows;
}

// A kill discards the state that a recovery has damaged, so kills alone would not show that.
std::vector<PlannedRun> MatrixCoverage::provoked_runs() const {
  using enum FaultCategory;
  std::vector<PlannedRun> runs;
  std::multimap<std::size_t, PlannedRun> errors;  // The key is the place among those of its row.
  for (const MatrixRow& row : provoked_rows()) {
    const Provocation& found = provoked_.at(row.name);
    const Duration delay(found.row.delay);
    // A client library hides a single error by a retry, so the lasting one comes first.
    std::size_t place = std::ranges::count(row.runs, lasting_error, &PlannedRun::category) > 0;
    for (PlannedRun cell : row.runs) {
      if (cell.category == kill || plan_.settings.back().is_thorough) {
        runs.push_back(provoking(found.parent, cell, delay));
      } else if (cell.category == (row.is_of_cluster ? outage : server_down)) {
        cell.shorten_to(short_fault_time);
        runs.push_back(provoking(found.parent, cell, delay));
      } else if (cell.category == lasting_error || cell.category == error_response) {
        errors.emplace(cell.category == lasting_error ? 0 : place++,
                       provoking(found.parent, cell, delay));
      }
    }
  }

  const std::size_t end = runs.size() + errors.count(0) + further_errors_max;
  for (auto& [place, run] : errors) {
    if (runs.size() < end) runs.push_back(std::move(run));
  }
  return runs;
}

reports::FaultMatrix MatrixCoverage::matrix() const {
  reports::FaultMatrix matrix;
  const auto add_rows = [&](std::span<const MatrixRow> rows) {
    for (const MatrixRow& row : rows) {
      if (row.runs.empty()) continue;
      matrix.rows.push_back({row.name, std::string(name_of(row.phase)), row.stands_for, {}});
      for (const PlannedRun& run : row.runs) {
        const auto known = states_.find(*run.cell);
        matrix.rows.back().cells.push_back(
            {std::string(info_of(run.cell->category).name), run.cell->variant,
             known != states_.end() ? known->second : State::untested});
      }
    }
  };
  add_rows(plan_.matrix);
  add_rows(provoked_rows());
  return matrix;
}

}  // namespace faultline::harness
