#include "cli/testing/run_findings.h"

#include <fmt/format.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "base/shell_quote.h"
#include "cli/testing/why.h"
#include "harness/report/file_hashes.h"
#include "harness/report/real_run.h"
#include "reports/explanation_text.h"
#include "reports/html/assets.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

// Returns the failure of the displayed seed, after a few seconds of shrinking and explaining. With
// --shrink, the failure is shrunk as far as possible. With --out, its artifact is written.
harness::Failure failure_to_show(const RunOptions& options, const RunInput& input,
                                 const harness::SeedReport& report, const RunTotals& totals,
                                 reports::Conclusion& conclusion) {
  using enum harness::InvestigateOptions::Shrinking;
  const bool interrupted = totals.interrupted;
  harness::Failure failure = input.failure;
  if (report.seed != failure.seed)
    failure = {.scenario = failure.scenario,
               .seed = report.seed,
               .program = failure.program,
               .settings = failure.settings};
  if (!failure.hash.empty()) failure.recorded_hash = report.hash;
  if (!report.divergence.empty()) failure.rule = harness::failure::not_deterministic;

  // SIGKILL comes from the user, or from the kernel when memory runs out. In both cases, make only
  // the runs that the artifact needs.
  const bool killed = report.crash_signal == SIGKILL;
  if (killed && options.out.empty() && !options.shrink) return failure;

  // Shrinking is skipped if the input is a report or an artifact's explicit scenario, because
  // the user wants to see exactly that run. A tolerated loss is not shrunk either.
  const harness::Scenario& scenario = failure.scenario;
  const bool repeats =
      !failure.build.empty() || (scenario.chaos.families.empty() &&
                                 report.failed(scenario.expect.finding) && options.out.empty());
  const bool tolerated =
      (report.outcome == harness::SeedReport::Outcome::valid || report.unchecked_clients) &&
      report.divergence.empty();
  const bool stays_unshrunk = repeats || tolerated || killed || options.no_shrink;

  harness::InvestigateOptions how{.must_fail = false, .jobs = options.jobs, .branches = 5};
  if (!options.out.empty()) how.out = artifact_folder(options, input, report.seed);
  how.record = totals.record_of(report.seed);
  if (options.shrink && !interrupted) {
    how.shrinking = to_the_end;
    how.budget = 2s;
  } else if (!stays_unshrunk && !interrupted) {
    how.shrinking = within_budget;
    how.budget = 4s;
    how.max_tries = 1;
  }

  std::fflush(stdout);
  Result<harness::Failure> known = investigate_in_terminal(failure, how);
  if (!known && how.shrinking == to_the_end) {
    fmt::print(stderr, "not shrunk: {}\n", known.error().detail);
    // Nothing is missing if there is nothing to shrink, and an interruption has its own status.
    if (known.error() != Errc::not_found && known.error() != Errc::cancelled)
      conclusion.record_output("--shrink", known.error());
    known = investigate_in_terminal(failure, {.out = how.out, .must_fail = false});
  }
  if (!known) fmt::print(stderr, "no report: {}\n", known.error().detail);
  if (!options.out.empty()) conclusion.record_output("--out", known ? Result<>() : known.error());
  return known ? *std::move(known) : std::move(failure);
}

// Reports whether the run matches the one on the report. It may differ, because a seed
// reproduces a run only with the same build.
std::vector<reports::Row> comparison_with_report(const harness::Failure& page,
                                                 const harness::SeedReport& report) {
  if (page.hash == fmt::format("0x{:016x}", report.hash))
    return {{"replay",
             fmt::format("this run matches the report, event for event (hash {})", page.hash)}};
  if (const std::vector<std::string> changed = harness::changed_files(page.read_files);
      !changed.empty())
    return {{"replay", "this run does NOT match the report, and its programs read other files"},
            {"changed", reports::first_names(changed, 5)}};
  if (page.build == reports::assets::build)
    return {{"replay",
             "this run does NOT match the report, although this build wrote it. A program, its "
             "files or its variables have changed, or it is not deterministic (--twice tells)"}};
  return {{"replay", "this run does NOT match the report, which was written by " + page.build},
          {"this program", std::string(reports::assets::build)}};
}

// The faults of a report wait for requests of the program as it was, so no edit of the scenario
// helps.
std::optional<std::string> fix_for_changed_program(const harness::Failure& page,
                                                   const harness::Campaign& campaign) {
  const harness::Scenario& scenario = page.scenario;
  if (page.hash.empty() || scenario.faults.empty() || topology_of(scenario).programs.empty() ||
      page.hash == fmt::format("0x{:016x}", campaign.report(page.seed).hash))
    return std::nullopt;
  return "The program has changed, and no longer reaches this fault. To test the new program, run "
         "`faultline app` again.";
}

// A real run has been explained and reported by its worker, whatever its result.
void add_real_run(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                  RunFindings& findings, reports::Conclusion& conclusion) {
  RunOutput& output = findings.output;
  for (const auto& [seed, answer] : totals.answers) {
    if (answer.artifact && !options.out.empty())
      conclusion.record_output("--out", answer.artifact->result());
    if (answer.artifact && !answer.artifact->error) findings.folders[seed] = answer.artifact->path;
  }

  const harness::SeedReport* shown = totals.campaign.seed_to_show();
  const std::uint64_t seed = shown != nullptr ? shown->seed : input.seeds.first;
  const harness::SeedAnswer* real = totals.answer_of(seed);
  harness::Failure failure{.scenario = input.failure.scenario, .seed = seed};
  if (real != nullptr) failure.explanation = real->explanation;
  failure.rule = failure.explanation.rule;
  if (shown != nullptr) {
    output.show(totals.campaign, *shown, failure);
    output.command = command_for_terminal(options, input, seed);
    output.is_real = true;
  }
  if (!failure.explanation.chain.empty()) findings.explained = failure;
  if (real == nullptr) {
    if (shown != nullptr) output.notes.push_back({"no report", "the run's own process has died"});
    return;
  }

  if (!real->artifact) return;
  const std::string page = real->artifact->path + "/report.html";
  if (real->artifact->error) {
    output.notes.push_back({"no report", *real->artifact->error});
  } else {
    output.notes.push_back({"report", page});
    (shown != nullptr ? findings.failure_page : findings.real_page) = page;
    if (options.real && !failure.rule.empty())
      output.notes.push_back(
          {"find a seed", shell_quote(options.program.name) + " shrink " + shell_quote(page)});
  }
}

// Only a report has the logs of servers that are programs, so their run gets one in any case.
reports::Row report_of_valid_run(const RunOptions& options, const RunInput& input,
                                 const RunTotals& totals, RunFindings& findings,
                                 reports::Conclusion& conclusion) {
  if (!topology_of(input.failure.scenario).has_server_programs)
    return {"no report",
            "nothing was found; `report` writes one for any run, and --history its history"};
  harness::Failure failure = input.failure;
  failure.seed = input.seeds.first;
  if (const auto* answer = totals.answer_of(failure.seed); answer != nullptr && answer->artifact) {
    conclusion.record_output("--out", answer->artifact->result());
    findings.folders[failure.seed] = answer->artifact->path;
    return {"report", answer->artifact->path + "/report.html"};
  }
  const Result<harness::Failure> written =
      investigate_in_terminal(failure, {.out = artifact_folder(options, input, failure.seed),
                                        .must_fail = false,
                                        .record = totals.record_of(failure.seed)});
  conclusion.record_output("--out", written ? Result<>() : written.error());
  if (written) findings.folders[failure.seed] = written->written_to;
  return written ? reports::Row{"report", written->written_to + "/report.html"}
                 : reports::Row{"no report", written.error().detail};
}

}  // namespace

RunFindings findings_of(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                        reports::Conclusion& conclusion) {
  const harness::Campaign& campaign = totals.campaign;
  RunFindings findings{.output = {.metrics = campaign.rows(totals.seconds)}};
  RunOutput& output = findings.output;
  output.conditions = input.failure.scenario.system->reporting().conditions(input.failure.scenario);
  if (!input.failure.hash.empty() && !totals.interrupted && !totals.lacks_workers)
    output.notes = comparison_with_report(input.failure, campaign.report(input.failure.seed));

  if (const std::string fix = campaign.fix(); !fix.empty())
    output.cause =
        reports::fix_text(fix_for_changed_program(input.failure, campaign).value_or(fix));
  if (!can_replay(input.failure.scenario)) {
    add_real_run(options, input, totals, findings, conclusion);
    return findings;
  }

  const harness::SeedReport* shown = campaign.seed_to_show();
  // A seed that behaved as expected is shown only if the user asked for that single seed, for an
  // artifact, or for shrinking.
  const bool asked = input.seeds.size() == 1 || !options.out.empty() || options.shrink;
  if (shown == nullptr && input.seeds.size() == 1 && !options.out.empty() && !totals.interrupted)
    output.notes.push_back(report_of_valid_run(options, input, totals, findings, conclusion));
  if (shown == nullptr || !(asked || is_failure(conclusion.verdict()))) return findings;

  const auto began = std::chrono::steady_clock::now();
  const harness::Failure failure = failure_to_show(options, input, *shown, totals, conclusion);
  output.show(campaign, *shown, failure);
  output.command = command_for_terminal(options, input, shown->seed);
  if (!failure.shrunk && failure.recorded_hash && shown->crash.empty()) {
    const bool is_repeated = *failure.recorded_hash == shown->hash;
    findings.is_reproduced = is_repeated;
    if (!is_repeated)
      output.notes.push_back(
          {"diverged", "a second run of this seed differed; --twice shows where"});
  }

  if (!failure.explanation.chain.empty()) findings.explained = failure;
  if (!failure.written_to.empty()) {
    const std::string page = failure.written_to + "/report.html";
    output.notes.push_back({"report", page});
    findings.failure_page = page;
    findings.folders[shown->seed] = failure.written_to;
  }
  if (!options.shrink || !failure.shrunk) return findings;

  const std::string file = options.out.empty()
                               ? shrunk_file_name(input.failure.scenario, shown->seed)
                               : failure.written_to + "/shrunk.toml";
  const Result<ShrunkFile> shrunk =
      save_shrunk(failure, file,
                  std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
  conclusion.record_output("--shrink", shrunk ? Result<>() : shrunk.error());
  output.notes.push_back(
      {shrunk ? "shrunk" : "not shrunk", shrunk ? shrunk->file : shrunk.error().detail});
  if (shrunk) {
    output.details += "\n" + shrunk_text(*shrunk);
    output.command = shrunk->command;
    findings.shrunk = *shrunk;
  }
  return findings;
}

void report_further_seed(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                         const harness::SeedReport& report, RunFindings& findings,
                         reports::Conclusion& conclusion) {
  const harness::Failure failure = failure_to_show(options, input, report, totals, conclusion);
  if (!failure.written_to.empty()) findings.folders[report.seed] = failure.written_to;
}

void add_findings(const RunFindings& findings, nlohmann::ordered_json& json) {
  if (findings.is_reproduced) json["reproduced"] = *findings.is_reproduced;
  if (findings.explained) json["why"] = explained_json(*findings.explained);
  if (!findings.failure_page.empty()) json["failure"]["report"] = findings.failure_page;
  if (!findings.real_page.empty()) json["report"] = findings.real_page;
  if (findings.shrunk) json["shrunk"] = shrunk_json(*findings.shrunk);
}

}  // namespace faultline::cli
