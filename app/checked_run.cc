#include "app/checked_run.h"

#include <fmt/core.h>

#include <algorithm>

#include "app/check/disturbance.h"
#include "app/check/holds.h"
#include "app/deployment.h"
#include "app/explain/rules.h"
#include "app/plan/planned_run.h"
#include "app/prepare.h"
#include "app/stack_trace.h"
#include "harness/report/real_run.h"
#include "sim/process/copies.h"

namespace faultline::harness {
namespace {

/// Orders the findings as the concluded run does, which also has those about the brokers.
std::vector<AppFinding> findings_of(const RunResult& run, const AppRunResult& own) {
  std::vector<AppFinding> findings;
  for (const checkers::Finding& finding : run.findings) {
    const auto has_rule = [&](const AppFinding& one) { return one.rule == finding.anomaly; };
    if (std::ranges::any_of(findings, has_rule)) continue;
    if (std::ranges::any_of(own.findings, has_rule)) {
      std::ranges::copy_if(own.findings, std::back_inserter(findings), has_rule);
    } else if (finding.anomaly != program_rules::not_run) {
      findings.push_back({finding.anomaly, to_text(finding.sentence)});
    }
  }
  return findings;
}

void add_fault_kind(std::span<AppFinding> findings, FaultKind kind) {
  for (AppFinding& finding : findings) {
    for (FailureId& id : finding.ids) id.faults.emplace(info_of(kind).name);
  }
}

std::string threads_of_stall(const Scenario& scenario, std::uint64_t seed) {
  return dump_stall(sample(scenario, seed).scenario, seed, 1, [] { return false; }).stall_signature;
}

/// Adds what the search learns from one application, in the whole run or in one turn.
void add_lessons(AppRunResult& result, const TracedApp& application,
                 const TurnTrace* turn = nullptr) {
  const auto& [trace, expectation] = application;
  const std::string& name = expectation.program.name;
  const Period period = turn != nullptr ? turn->period : Period();
  std::ranges::move(behaviours_in(trace, name, period), std::back_inserter(result.behaviours));
  if (const InputCommit* commit = premature_commit(trace, period)) {
    const std::int64_t sent = (commit->sent - trace.began).count();
    result.premature_commits.push_back(
        {name + " premature commit", std::string(commit->kind->after.name), "", name, sent, sent});
  }

  result.longest_hold = std::max(result.longest_hold, longest_hold(trace, turn).count());
  for (const ProgramStart& start : trace.starts) {
    if (start.ended && period.contains(*start.ended))
      result.first_exit = std::min(result.first_exit, (*start.ended - trace.began).count());
  }
  // A later restore says nothing about this period, so it has to count as well.
  if (trace.last_restore && *trace.last_restore >= period.from)
    result.last_restores[name] = (*trace.last_restore - trace.began).count();
  result.was_preempted = result.was_preempted || trace.was_preempted;

  const auto first_rest = std::ranges::lower_bound(trace.rests, period.from);
  if (first_rest != trace.rests.end() && period.contains(*first_rest)) {
    result.was_coalesced = true;
    std::ranges::copy(warnings_during(trace, {period.from, *first_rest}),
                      std::back_inserter(result.warnings_before_rest));
  }

  const bool has_shared_restart =
      expectation.program.share_restarts && std::ssize(trace.starts) > expectation.program.count;
  result.took_shortcut =
      result.took_shortcut || !trace.rests.empty() || has_shared_restart || turn != nullptr;
}

void add_errors_of_server(ProvokedRow& row, const RequestKind& kind, const WireTrace& wire) {
  for (const ServerCall& call : wire.calls) {
    if (call.server == row.server && call.server_kind != nullptr)
      row.server_kind = call.server_kind->name;
  }
  for (const auto& [key, possible] : wire.possible_errors) {
    const auto& [server, error, probe] = key;
    if (server == row.server && (probe.empty() || probe == kind.before.name) &&
        (possible.rows.contains(row.name) || possible.rows.contains("")))
      row.errors.emplace_back(error);
  }
}

/// Adds the rows that the baseline lacks, and that have a request in this period after a fault.
void add_provoked(AppRunResult& result, const TracedApp& application, Period period) {
  const auto& [trace, expectation] = application;
  period.to = std::min(period.to, trace.ended);
  if (has_kept_bad_input(trace, expectation.program)) result.has_kept_bad_input = true;
  for (const auto& [name, row] : trace.rows) {
    if (expectation.baseline->rows.contains(name)) continue;
    ProvokedRow found{name, expectation.program.name, row.server, {}, row.blocks, row.is_one_way};
    for (const bool is_after : {false, true}) {
      const auto first = std::ranges::lower_bound(row.times(is_after), period.from);
      if (first == row.times(is_after).end() || !period.contains(*first)) continue;
      found.probes.emplace_back(Moment{row.kind, is_after}.probe().name);
      found.delay = trace.skipped.between(period.from, *first).count();
    }
    if (found.probes.empty()) continue;
    add_errors_of_server(found, *row.kind, trace);
    result.provoked.push_back(std::move(found));
  }
}

std::vector<TurnResult> results_of_turns(const TracedApp& application, const AppRunResult& whole) {
  const AppTrace& trace = application.trace;
  std::vector<TurnResult> results;
  RecordCounts before;
  for (const TurnTrace& turn : trace.turns) {
    AppRunResult result{.warnings = warnings_during(trace, turn.period),
                        .assertions = whole.assertions,
                        .was_batched = true};
    add_lessons(result, application, &turn);

    const bool is_checked = turn.end == TurnTrace::End::caught_up;
    const RecordCounts until =
        is_checked ? RecordCounts{.duplicated = turn.duplicated, .dead_letters = turn.dead_letters}
                   : whole.counts;
    for (const auto count : {&RecordCounts::duplicated, &RecordCounts::dead_letters}) {
      result.counts.*count = until.*count - std::min(until.*count, before.*count);
      if (is_checked) before.*count = until.*count;
    }

    const bool is_cut_off = std::ranges::any_of(trace.starts, [&](const ProgramStart& start) {
      return start.ended && *start.ended >= turn.period.to;
    });
    results.push_back({turn.end, std::move(result), is_cut_off});
  }
  return results;
}

void keep_failure_in_real_time(const RunResult& run) {
  if (const Result<std::string> folder = keep_history_and_logs(run)) {
    fmt::print(stderr, "\nThe history and the logs of a failed run are in {}\n", *folder);
  } else {
    fmt::print(stderr, "\nThe logs of a failed run are not kept: {}\n", folder.error().detail);
  }
}

}  // namespace

CheckedRun run_and_check(const Scenario& scenario, std::uint64_t seed, const KeptFiles& kept,
                         const OnStatus& on_status) {
  const SampledScenario sampled = sample(scenario, seed);
  RunSetting setting = prepare_applications(sampled.scenario, on_status)->setting();
  setting.kept = kept;
  setting.on_status = on_status;
  CheckedRun checked;
  AppRunResult& result = checked.whole;
  sim::process::take_start_counts();
  std::map<std::string, Duration> injected;
  // The first fault of each turn. A run without turns has only turn 0.
  std::map<std::int64_t, RequestPath> hits;
  std::map<std::size_t, Time> hit_times;
  std::map<std::string, std::string> rows;  // The key is the id of a fault.
  const Applications* applications = nullptr;
  setting.on_deployed = [&](Run&, Applications& deployed) { applications = &deployed; };
  const sim::World* world = nullptr;
  RunOptions options{.keep_trace = !can_replay(scenario),
                     .on_built = [&](sim::World& built, Deployment&) { world = &built; }};
  options.on_injection = [&](const FaultSpec& fault, const std::string&) {
    injected.emplace(fault.id, world->now() - Time{});
    const Reached* request = applications->last_reached(fault.when);
    hit_times.try_emplace(static_cast<std::size_t>(fault.turn), world->now());
    if (request == nullptr) return;
    rows[fault.id] = fault.request.empty() ? request->context.row : fault.request;
    const std::string server = request->server_id == local_files_id
                                   ? local_files
                                   : applications->server_with_id(request->server_id);
    hits.try_emplace(fault.turn, RequestPath{server, request->context.path});
  };
  const RunResult run =
      run_applications(sampled, setting, options, [&](Run& ended, const RunEnd& end) {
        result = report_run(ended, end);
        for (const TracedApp& one : end.applications) {
          add_lessons(result, one);
          for (const std::string& id : one.trace.idle_faults) injected.erase(id);
        }
        if (!end.failure) checked.turns = results_of_turns(end.applications.back(), result);

        // A fault may pass the request at which it began, if that one cannot be made to fail.
        for (const auto& [id, taken] : applications->interception().rows_hit) {
          if (!taken.contains(rows[id]) && !taken.contains(""))
            rows[id] = taken.empty() ? "" : *taken.begin();
        }
        for (const auto& [turn, hit] : hit_times) {
          const bool is_turn = turn < checked.turns.size();
          AppRunResult& own = is_turn ? checked.turns[turn].result : result;
          for (const TracedApp& one : end.applications) {
            const bool is_last = turn + 1 >= checked.turns.size();
            add_provoked(own, one, {hit, is_last ? no_deadline : one.trace.turns[turn].period.to});
          }
        }
      });

  // A dependency that does not start again is no finding about the application.
  result.findings = findings_of(run, result);
  if (!result.findings.empty()) result.severity = run.outcome;
  if (!result.findings.empty() && !can_replay(scenario)) keep_failure_in_real_time(run);
  result.hash = run.hash;
  result.starts = sim::process::take_start_counts();
  result.diverges_from_copy = sim::process::has_any_copy_failed();
  for (const std::string& id : sampled.fault_ids) {
    const FaultSpec& fault = *std::ranges::find(sampled.scenario.faults, id, &FaultSpec::id);
    const std::string row = injected.contains(fault.id) ? rows[fault.id] : "";
    result.hit_rows.push_back(row);
    if (!injected.contains(fault.id)) continue;
    const std::int64_t at = (injected.at(fault.id) - run.set_up_time).count();
    result.injected[fault.id] = at;
    add_fault_kind(result.findings, fault.kind);
    if (!std::cmp_less(fault.turn, checked.turns.size())) continue;

    TurnResult& turn = checked.turns[static_cast<std::size_t>(fault.turn)];
    turn.result.injected[fault.id] = at;
    turn.result.hit_rows.push_back(row);
    if (hits.contains(fault.turn)) turn.hit = hits.at(fault.turn);
  }
  return checked;
}

void check_repetition(const Scenario& scenario, std::uint64_t seed, AppRunResult& result,
                      const KeptFiles& kept, const OnStatus& on_status) {
  const auto hash = [&] { return run_and_check(scenario, seed, kept, on_status).whole.hash; };
  // The first run of a process makes the image of a restart, so only a second one can use it.
  const bool may_copy_more =
      !result.has_failed() && !result.starts.cold.empty() && sim::process::uses_copies();
  const std::uint64_t copied = may_copy_more ? hash() : result.hash;
  const bool had_copies = sim::process::use_copies(false);
  const std::uint64_t cold = hash();
  result.diverges = cold != result.hash || cold != copied;
  result.diverges_from_copy =
      result.diverges && (result.starts.copied > 0 || cold == result.hash) && hash() == cold;
  if (result.diverges && !result.diverges_from_copy && !result.was_preempted)
    result.difference = first_difference_of(scenario, seed);
  sim::process::use_copies(had_copies);
}

SearchRunner real_runner() {
  const auto baseline = [](const Scenario& fault_free,
                           const OnStatus& on_status) -> Result<const Baseline*> {
    const auto& prepared =
        prepare_applications(sample(fault_free, baseline_seed).scenario, on_status);
    if (!prepared) return Error(Errc::unsupported, prepared.error().text);
    return &prepared->baselines.back();
  };
  return {run_and_check,   check_repetition,
          baseline,        [] { sim::process::use_copies(false); },
          run_in_workers,  [](const std::string& message) { tell_pool(message); },
          threads_of_stall};
}

}  // namespace faultline::harness
