#include "app/search/summary.h"

#include <algorithm>

#include "app/search/sequels.h"
#include "app/search/triage.h"
#include "base/check.h"
#include "harness/scenario/sampling.h"

namespace faultline::harness {
namespace {

void raise(RecordCounts& most, const RecordCounts& counts) {
  for (const auto count : {&RecordCounts::duplicated, &RecordCounts::dead_letters,
                           &RecordCounts::failed_requests, &RecordCounts::exhausted})
    most.*count = std::max(most.*count, counts.*count);
}

void add_run(KindResult& kind, const AppRunResult& run) {
  ++kind.runs;
  for (const Warning warning : run.warnings) ++kind.warnings[warning];
  if (run.has_failed()) {
    if (kind.failures++ == 0) kind.example = run;
    return;
  }

  if (run.outcome == AppOutcome::inconclusive) ++kind.inconclusive;
  if (run.accepted.empty()) return raise(kind.most, run.counts);
  ++kind.accepted;
}

}  // namespace

void KindResult::add(const KindResult& other) {
  for (const auto count : {&KindResult::required, &KindResult::required_made, &KindResult::runs,
                           &KindResult::failures, &KindResult::accepted, &KindResult::inconclusive,
                           &KindResult::partial, &KindResult::missed})
    this->*count += other.*count;
  raise(most, other.most);
  for (const auto& [warning, count] : other.warnings) warnings[warning] += count;
}

SearchSummary::SearchSummary(const FaultPlan& plan, std::uint64_t required_runs)
    : plan_(plan), required_(required_runs) {
  search_.rare_left = plan.rare;
  for (const CategoryInfo& kind : fault_categories()) {
    const auto count_in = [&](std::span<const PlannedRun> runs) {
      return static_cast<std::uint64_t>(
          std::ranges::count(runs, kind.category, &PlannedRun::category));
    };
    // A shard has only some runs of a kind, so only the merged result can miss one.
    const bool is_shard = plan_.shard.count > 1;
    const bool is_planned = kind.is_combination() || is_shard || count_in(plan_.runs) > 0;
    if ((plan_.has_kind(kind.category) && !plan_.has_only_storms) || kind.is_combination())
      rows_[kind.category] = {std::string(kind.name),
                              std::string(kind.what),
                              std::string(kind.group),
                              plan_.has_kind(kind.category) && !is_shard,
                              is_planned,
                              count_in(std::span(plan_.runs).first(plan_.required))};
  }
  rows_.at(FaultCategory::pairs).required += required_runs - plan.required;
}

KindResult& SearchSummary::row_of(const PlannedRun& run) {
  return run.category ? rows_.at(*run.category) : search_.baseline;
}

void SearchSummary::add(
    std::uint64_t number, const PlannedRun& planned, std::span<const AppRunResult> results,
    const std::function<FailedRun(const PlannedRun&, const AppRunResult&)>& failure_of) {
  ENSURE(!results.empty());
  const AppRunResult& first = results.front();
  KindResult& kind = row_of(planned);
  const bool is_required = number < required_;
  if (planned.category) ++search_.runs;
  if (planned.category && is_required) ++kind.required_made;

  const auto rare = std::span(plan_.runs).subspan(plan_.required, plan_.rare);
  if (!is_required && search_.rare_left > 0 &&
      std::ranges::count(rare, planned.faults, &PlannedRun::faults) > 0)
    --search_.rare_left;
  if (planned.checks_repetition && !first.shows_failure())
    search_.is_deterministic = !first.diverges;
  if (first.diverges) search_.difference = first.difference;
  if (has_missed(planned, first)) {
    if (is_required)
      ++(planned.if_missed.empty() ? kind.missed : search_.untested[planned.if_missed]);
    kind.has_missed_settling = kind.has_missed_settling || planned.settles;
  }
  if (first.was_batched) ++search_.batched;
  if (!first.was_batched && first.was_coalesced) ++search_.coalesced;
  if (!first.alone_because.empty()) ++search_.unbatched[first.alone_because];

  // A run with a longer fault replaces the earlier result, except for its warnings and doubts. One
  // with a further fault is a pair.
  const std::vector<PlannedRun> runs = with_sequels(planned, results, plan_);
  bool is_replaced = false;
  for (std::size_t index = results.size(); index-- > 0;) {
    const PlannedRun& made = runs[index];
    const AppRunResult& run = results[index];
    const bool is_pair =
        made.category != planned.category || made.faults.size() > planned.faults.size();
    search_.starts.add(run.starts);
    if (run.has_unconfirmed_failure) search_.has_unconfirmed_failure = true;
    if (is_pair) ++search_.runs;
    if (!is_pair && std::exchange(is_replaced, true) && !run.shows_failure()) {
      for (const Warning warning : run.warnings) kind.warnings.try_emplace(warning, 1);
      for (const std::string& doubt : run.doubts) search_.doubts.try_emplace(doubt, 1);
      continue;
    }

    add_result(made, run);
    if (run.has_failed() && run.witnesses.empty()) add_failure(failure_of(made, run), number);
    for (const AppRunResult& one : run.witnesses) add_failure(failure_of(made, one), number);
  }
}

void SearchSummary::add_failure(FailedRun failed, std::uint64_t number) {
  failed.number = number;
  // Only sampling gives the faults their ids.
  if (!failed.result.dropped_faults.empty())
    failed.scenario = sample(failed.scenario, failed.seed).scenario;
  failed.scenario = scenario_of_witness(failed.scenario, failed.result);
  add_failures_of(failed, search_.runs, search_.failures);
  if (!search_.worst) search_.first_failed_run = search_.runs;
  if (!search_.worst || is_worse(failed.result, search_.worst->result))
    search_.worst = std::move(failed);
}

void SearchSummary::add_result(const PlannedRun& planned, const AppRunResult& run) {
  if (run.was_preempted) ++search_.preempted_runs;
  for (const auto& [name, counts] : run.checks) {
    search_.checks[name].first += counts.first;
    search_.checks[name].second += counts.second;
  }
  for (const auto& [message, is_met] : run.assertions)
    search_.assertions[message] = search_.assertions[message] || is_met;
  if (has_missed(planned, run)) return;

  KindResult& kind = row_of(planned);
  add_run(kind, run);
  if (run.has_settled) ++search_.settled_runs;
  for (const auto& [excuse, count] : run.excuses) search_.excuses[excuse] += count;
  for (const std::size_t index : run.accepted) ++search_.accepted[index];
  if (run.has_failed()) return;

  for (const std::string& doubt : run.doubts) ++search_.doubts[doubt];
  search_.needs_option = search_.needs_option || run.needs_option;
  if (run.is_partial) ++kind.partial;
  if (std::ranges::count(run.warnings, Warning::blocked) > 0 && !planned.faults.empty() &&
      planned.faults.front().kind == FaultKind::bad_record)
    search_.blocking_records.insert(planned.faults.front().form);
  if (planned.duration() > longest_fault_time &&
      was_held_up(planned, run, {longest_fault_time * 3 / 4, {}, /*needs_retries=*/true}))
    search_.has_outlasting_retries = true;
}

AppSearch SearchSummary::take() && {
  for (auto& [category, row] : rows_) {
    ENSURE(row.required_made <= row.required);
    ENSURE(row.failures + row.inconclusive <= row.runs);
    search_.required += row.required;
    search_.required_left += row.required - row.required_made;
    search_.kinds.push_back(std::move(row));
  }
  return std::move(search_);
}

}  // namespace faultline::harness
