// The first kills, new instances, the longest faults, and faults at the first or last request
// always run alone. A turn ends only when the program has recovered, so one that takes minutes for
// that, as with a long AckWait, gains little from batches.
//
// A run for one fault pays for the servers, the program's start, its records and all waits, and no
// single part of that is large. A mistake that needs more records in flight than a turn has is left
// to the runs that are not batched.
#include "app/plan/batches.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "app/trace/trace_view.h"
#include "base/check.h"
#include "harness/faults/topology.h"

namespace faultline::harness {
namespace {

// What a turn costs besides its fault, in the time of a fault that costs as much.
constexpr Duration cost_of_turn = 30s;

bool disturbs(const PlannedRun& run) { return std::ranges::any_of(run.faults, is_disturbance); }

Duration cost_of(const PlannedRun& run) {
  Duration length{};
  for (const FaultSpec& fault : run.faults) length = std::max(length, length_of(fault));
  return cost_of_turn + length;
}

/// Returns the most records that one commit has added. A transaction's commit does not show them,
/// so its share of the input counts.
std::size_t largest_commit_in(TraceView<const InputTrace, const WireTrace> baseline) {
  if (baseline.wire().commits.empty()) return 0;
  std::size_t largest = baseline.inputs().input.size() / baseline.wire().commits.size();
  std::size_t committed = 0;
  for (const InputCommit& commit : baseline.wire().commits) {
    largest = std::max(largest, commit.records - std::min(commit.records, committed));
    committed = commit.records;
  }
  return largest;
}

/// The most common bad record comes first in the plan, and so it does among the batches. Such a
/// fault waits for no request, so it fits the last turn of any of them.
void keep_order_of_input_faults(std::span<Batch> batches, const FaultPlan& plan) {
  const auto ends_with_one = [&](const Batch& batch) {
    return !plan.runs[batch.runs.back().number].target;
  };
  std::set<std::uint64_t> numbers;
  for (const Batch& batch : batches) {
    if (ends_with_one(batch)) numbers.insert(batch.runs.back().number);
  }
  for (Batch& batch : batches) {
    if (ends_with_one(batch)) batch.runs.back().number = numbers.extract(numbers.begin()).value();
  }
}

class BatchPlanner {
 public:
  BatchPlanner(const FaultPlan& plan, const AppTrace& in_turns)
      : plan_(plan), baseline_(in_turns), turns_(in_turns.turns.size() - 1) {}

  bool fits_any_turn(std::uint64_t number) const {
    for (std::size_t turn = 1; turn <= turns_; ++turn) {
      if (place(number, turn)) return true;
    }
    return false;
  }

  /// Adds batches of about equal cost. No turn can follow a disturbance, so each ends a batch.
  void add(std::vector<std::uint64_t> numbers, std::vector<Batch>& batches) const {
    const auto disturbing = static_cast<std::size_t>(
        std::ranges::count_if(numbers, [&](auto one) { return disturbs(plan_.runs[one]); }));
    std::vector<Share> shares(std::max(disturbing, (numbers.size() + turns_ - 1) / turns_));

    std::ranges::sort(numbers, {}, [this](std::uint64_t number) {
      return std::tuple(!disturbs(plan_.runs[number]), -cost_of(plan_.runs[number]), number);
    });
    for (const std::uint64_t number : numbers) {
      Share& cheapest = *std::ranges::min_element(shares, {}, [this](const Share& one) {
        return std::pair(one.numbers.size() == turns_, one.cost);
      });
      cheapest.numbers.push_back(number);
      cheapest.cost += cost_of(plan_.runs[number]);
    }

    for (Share& share : shares) {
      Batch batch{in_turns(std::move(share.numbers)), baseline_seed + batches.size()};
      if (batch.runs.size() > 1) batches.push_back(std::move(batch));
    }
  }

 private:
  struct Share {
    std::vector<std::uint64_t> numbers;
    Duration cost{};
  };

  bool has_request(const FaultSpec& fault, const TurnTrace& turn) const {
    const auto found = baseline_.rows.find(fault.request);
    if (found == baseline_.rows.end()) return fault.when.empty();
    const RequestRow& row = found->second;
    const std::vector<Time>& times = row.times(row.kind->after.name == fault.when);
    const auto next = std::ranges::lower_bound(times, turn.armed);
    return next != times.end() && *next < turn.period.to;
  }

  std::optional<BatchedRun> place(std::uint64_t number, std::size_t turn) const {
    const PlannedRun& run = plan_.runs[number];
    if (run.cell && !has_request(run.faults.front(), baseline_.turns[turn])) return std::nullopt;
    const std::optional<std::int64_t> occurrence =
        run.target && !run.cell
            ? occurrence_in(baseline_.turns[turn], run.faults.front().when, *run.target, baseline_)
            : 1;
    if (!occurrence) return std::nullopt;
    return BatchedRun{number, static_cast<std::int64_t>(turn), *occurrence};
  }

  // The end of a process comes early, because it may hide a late duplicate of an earlier fault.
  std::vector<BatchedRun> in_turns(std::vector<std::uint64_t> numbers) const {
    std::ranges::sort(numbers, {}, [this](std::uint64_t number) {
      return std::tuple(disturbs(plan_.runs[number]), !ends_process(plan_.runs[number]), number);
    });

    std::vector<BatchedRun> runs;
    for (std::size_t turn = 1; turn <= turns_; ++turn) {
      const bool may_end = numbers.size() == 1 || turn == turns_;
      const auto fits = std::ranges::find_if(numbers, [&](std::uint64_t number) {
        return (may_end || !disturbs(plan_.runs[number])) && place(number, turn);
      });
      if (fits == numbers.end()) continue;
      runs.push_back(*place(*fits, turn));
      numbers.erase(fits);
    }
    return runs;
  }

  const FaultPlan& plan_;
  const AppTrace& baseline_;
  const std::size_t turns_;  // Those that can have a fault.
};

}  // namespace

bool ends_process(const PlannedRun& run) {
  return std::ranges::any_of(run.faults, [](const FaultSpec& fault) {
    return fault.node == actor && fault.restart_after.has_value();
  });
}

bool suits_batch(const PlannedRun& run, TraceView<const InputTrace, const WireTrace> baseline) {
  const bool has_own_schedule = (run.input_until || run.input_waits) && !(run.cell && run.target);
  if (run.faults.empty() || run.is_exact || run.has_irregular_input || has_own_schedule ||
      run.tables)
    return false;
  // A new instance takes partitions over much later, and needs a steady flow of input until then.
  if (std::ranges::count(run.faults, FaultKind::add_instance, &FaultSpec::kind) > 0) return false;

  // A mistake may need all the records that the program takes at once. So each of its requests
  // fails, and is slow, in a run with the whole input.
  const bool tests_large_groups =
      run.category == FaultCategory::lasting_error || run.category == FaultCategory::late_response;
  if (tests_large_groups &&
      largest_commit_in(baseline) > burst_size_of_turn(baseline.inputs().input.size()))
    return false;
  return run.target || changes_input(run.faults.front().kind);
}

std::vector<Batch> plan_batches(const FaultPlan& plan, std::span<const std::uint64_t> numbers,
                                const AppTrace& in_turns) {
  const BatchPlanner planner(plan, in_turns);
  // The runs that wait for late duplicates share that wait, which a disturbance would spoil.
  std::vector<std::uint64_t> settling;
  std::vector<std::uint64_t> others;
  for (const std::uint64_t number : numbers) {
    const PlannedRun& run = plan.runs[number];
    ENSURE(suits_batch(run, plan.sole_setting().baseline));
    if (planner.fits_any_turn(number) && !(run.settles && disturbs(run)))
      (run.settles ? settling : others).push_back(number);
  }

  std::vector<Batch> batches;
  planner.add(std::move(settling), batches);
  planner.add(std::move(others), batches);

  // The plan begins with the runs that are most likely to fail, and easiest to explain.
  std::ranges::sort(batches, {}, [](const Batch& batch) {
    return std::ranges::min(batch.runs, {}, &BatchedRun::number).number;
  });
  keep_order_of_input_faults(batches, plan);
  return batches;
}

Scenario with_turns(Scenario scenario) {
  for (Program& program : programs_of(scenario))
    program.input_turns = program.role() == Role::client;
  return scenario;
}

Scenario scenario_of(const Batch& batch, const FaultPlan& plan) {
  PlannedRun all;
  Duration duration{};
  for (const auto& [number, turn, occurrence] : batch.runs) {
    const PlannedRun& run = plan.runs[number];
    all.settles = all.settles || run.settles;
    duration += cost_of(run);
    for (FaultSpec fault : run.faults) {
      fault.id = fmt::format("{}-{}", info_of(fault.kind).name, all.faults.size() + 1);
      fault.at = {};
      fault.turn = turn;
      fault.occurrence = occurrence;
      all.faults.push_back(std::move(fault));
    }
  }

  Scenario scenario = with_turns(plan.scenario(all));
  scenario.duration = duration;
  return scenario;
}

}  // namespace faultline::harness
