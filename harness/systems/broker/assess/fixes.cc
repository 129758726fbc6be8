#include "harness/systems/broker/assess/fixes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/sort.h"
#include "harness/systems/broker/assess/candidates.h"
#include "harness/systems/broker/assess/model.h"

namespace faultline::harness::assess {
namespace {

// The number of seeds used to verify a new fix, a fix reused from another cell, and the final
// recommendation.
constexpr std::size_t seeds_of_new_fix = 6;
constexpr std::size_t seeds_of_known_fix = 2;
constexpr std::uint64_t seeds_of_recommendation = 4;
// An outage counts as longer only if it has grown by this much and also by 25%. A smaller change is
// normal variation between runs.
constexpr std::int64_t longer_by_ms = 2000;

double in_thousands(std::int64_t count) { return static_cast<double>(count) / 1000; }

bool is_accepted(const Setup& setup, std::span<const Change> changes) {
  return model_of(with_changes(setup, changes)).has_value();
}

std::vector<Change> without_change(std::vector<Change> changes, const Change& change) {
  std::erase(changes, change);
  return changes;
}

/// Adds `fix` to `changes`, and returns whether anything was added. An earlier change of the
/// same setting is kept.
bool join_fix(std::vector<Change>& changes, std::span<const Change> fix, const Setup& setup) {
  std::vector<Change> joined = changes;
  for (const Change& change : fix) {
    if (std::ranges::count(joined, change.key, &Change::key) == 0) joined.push_back(change);
  }
  if (joined.size() == changes.size() || !is_accepted(setup, joined)) return false;
  changes = std::move(joined);
  return true;
}

Result<std::vector<FaultRow>> measure_again(Runs& runs, const Setup& changed,
                                            std::span<const FaultRow> table, bool hunts) {
  std::vector<const StandardFault*> faults;
  for (const FaultRow& row : table) faults.push_back(row.fault);
  const std::uint64_t first = table.front().runs.front().seed;
  const SeedRange seeds{
      first,
      first + std::min<std::uint64_t>(seeds_of_recommendation, table.front().runs.size()) - 1};
  if (!hunts) return measure_rows(runs, changed, faults, seeds);

  const std::vector<FaultRow> rows = TRY(measure_rows(runs, changed, faults, seeds));
  for (const StandardFault* found : TRY(hunt_combinations(runs, changed, rows, first)).found) {
    if (std::ranges::count(faults, found) == 0) faults.push_back(found);
  }
  return measure_rows(runs, changed, faults, seeds);
}

std::vector<std::string> costs_of(std::span<const FaultRow> before,
                                  std::span<const FaultRow> after) {
  // The key is the added outage time.
  std::multimap<std::int64_t, std::string, std::greater<>> costs;
  for (const FaultRow& row : before) {
    const auto changed = std::ranges::find(after, row.fault, &FaultRow::fault);
    if (changed == after.end()) continue;
    for (const Column column : {Column::no_writes, Column::no_reads}) {
      const std::int64_t was = row.worst(column)[column];
      const std::int64_t is = changed->median(column);
      if (is <= was + std::max(longer_by_ms, was / 4)) continue;
      costs.emplace(is - was,
                    fmt::format("{}: {} for {:.0f} s instead of {:.0f} s", row.fault->title,
                                to_string(column), in_thousands(is), in_thousands(was)));
    }
  }

  std::vector<std::string> phrases;
  const std::int64_t was = before.front().runs.front().latency_us;
  const std::int64_t is = after.front().runs.front().latency_us;
  if (is > was + was / 20)
    phrases.push_back(fmt::format("a send takes {:.1f} ms instead of {:.1f} ms", in_thousands(is),
                                  in_thousands(was)));
  for (const auto& [weight, phrase] : costs) phrases.push_back(phrase);
  if (costs.empty()) phrases.emplace_back("no outage gets longer");
  return phrases;
}

}  // namespace

Result<std::vector<Change>> FixSearch::find(const FaultRow& row, Column column) {
  std::vector<Measured> by_impact = row.runs;
  sort_range(by_impact, {}, [&](const Measured& run) { return std::pair(-run[column], run.seed); });
  Cell cell{row, column, {}};
  for (const Measured& run : by_impact) cell.seeds.push_back(run.seed);

  // Another cell's fix is tried only if it consists of this cell's candidates. An unrelated
  // change could help by chance, because any change alters the timing of a run.
  const std::vector<Change> candidates = candidates_against(setup_, *row.fault, column);
  const auto is_candidate = [&](const Change& change) {
    return std::ranges::count(candidates, change) > 0;
  };
  for (const std::vector<Change>& known : found_) {
    if (!std::ranges::all_of(known, is_candidate)) continue;
    if (TRY(holds(cell, known, seeds_of_known_fix))) return known;
  }

  std::vector<Change> changes = TRY(search(cell));
  if (!changes.empty()) found_.push_back(changes);
  return changes;
}

Result<std::vector<Change>> FixSearch::search(const Cell& cell) {
  const std::vector<Change> candidates = candidates_against(setup_, *cell.row.fault, cell.column);
  std::vector<std::vector<Change>> singles;
  for (const Change& change : candidates) singles.push_back({change});
  TRY(prefetch(cell, singles));
  for (const std::vector<Change>& single : singles) {
    if (TRY(holds(cell, single, seeds_of_new_fix))) return single;
  }
  if (candidates.size() < 2) return std::vector<Change>();
  if (!TRY(holds(cell, candidates, seeds_of_new_fix))) return std::vector<Change>();

  // The expensive candidates are at the end of the list, and are removed first.
  std::vector<Change> changes = candidates;
  for (auto change = candidates.rbegin(); change != candidates.rend(); ++change) {
    std::vector<Change> fewer = without_change(changes, *change);
    if (TRY(holds(cell, fewer, seeds_of_new_fix))) changes = std::move(fewer);
  }
  return changes;
}

/// Returns whether the run fixes the cell without making a previously good column bad. New outages
/// and redeliveries are tolerated.
bool FixSearch::is_good(const Cell& cell, const Measured& run) const {
  const auto is_fine = [&](Column other) {
    const bool counts_new_impact =
        !is_outage(other) && other != Column::redelivered && !standard_.is_bad(cell.row, other);
    return (other != cell.column && !counts_new_impact) ||
           run[other] <= standard_.bound(*cell.row.fault, other);
  };
  return run.failure_reason.empty() && std::ranges::all_of(all_columns, is_fine);
}

// Executes the first run of every fix in one batch, to keep all workers busy.
Result<> FixSearch::prefetch(const Cell& cell, std::span<const std::vector<Change>> fixes) {
  std::vector<PlannedRun> planned;
  for (const std::vector<Change>& changes : fixes) {
    if (is_accepted(setup_, changes))
      planned.push_back({with_changes(setup_, changes), cell.row.fault, cell.seeds.front()});
  }
  TRY(runs_.measure(planned));
  return {};
}

// Returns whether `changes` fix the cell. The worst seed runs first, because it rules out most
// candidates.
Result<bool> FixSearch::holds(const Cell& cell, std::span<const Change> changes,
                              std::size_t seeds) {
  if (!is_accepted(setup_, changes)) return false;
  const Setup changed = with_changes(setup_, changes);
  for (const std::size_t count : {std::size_t{1}, seeds}) {
    std::vector<PlannedRun> planned;
    for (std::size_t i = 0; i < std::min(count, cell.seeds.size()); ++i)
      planned.push_back({changed, cell.row.fault, cell.seeds[i]});
    const std::vector<Measured> results = TRY(runs_.measure(planned));
    if (!std::ranges::all_of(results, [&](const Measured& run) { return is_good(cell, run); }))
      return false;
  }
  return true;
}

Result<Recommendation> recommend(Runs& runs, const Setup& setup, std::span<const FaultRow> table,
                                 std::span<const std::vector<Change>> fixes,
                                 const Standard& standard, bool hunts) {
  Recommendation recommendation;
  std::vector<Change>& changes = recommendation.changes;
  for (const std::vector<Change>& fix : fixes) join_fix(changes, fix, setup);
  if (changes.empty()) return recommendation;
  recommendation.rows = TRY(measure_again(runs, with_changes(setup, changes), table, hunts));

  const Setup changed = with_changes(setup, changes);
  FixSearch further(runs, changed, standard);
  bool has_grown = false;
  for (const FaultRow& row : recommendation.rows) {
    if (!standard.is_bad(row, Column::lost)) continue;
    const std::vector<Change> fix = TRY(further.find(row, Column::lost));
    has_grown = join_fix(changes, fix, setup) || has_grown;
  }
  if (has_grown)
    recommendation.rows = TRY(measure_again(runs, with_changes(setup, changes), table, hunts));

  sort_range(changes, {}, &Change::key);
  recommendation.costs = costs_of(table, recommendation.rows);
  return recommendation;
}

}  // namespace faultline::harness::assess
