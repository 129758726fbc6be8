#include "cli/testing/why.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "cli/common/conclude.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "cli/testing/investigation_end.h"
#include "cli/testing/scenario_input.h"
#include "harness/report/artifact.h"
#include "harness/scenario/scenario_file.h"
#include "reports/explanation_text.h"
#include "reports/impact_json.h"
#include "reports/json_fields.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

ExitCode refuse_why(const std::string& message) {
  fmt::print(stderr, "{}\n", message);
  return ExitCode::usage;
}

std::string why_text(const harness::Failure& failure, bool is_interrupted) {
  const reports::Explanation& explanation = failure.explanation;
  std::string text;
  if (failure.impact_as_found && failure.impact_as_found->any())
    text = impact_text(*failure.impact_as_found) + "\n";
  text += explanation.complete && !failure.origin.empty() ? failure.origin + "\n"
                                                          : origin_text(failure);

  const char* const stopped =
      is_interrupted ? "; stopped before the end" : "; stopped before the end (--budget)";
  text += fmt::format("{} experiments with seed {}{}.\n\n{}{}", explanation.runs, failure.seed,
                      explanation.complete ? "" : stopped, reports::explanation_text(explanation),
                      conditions_text(failure.scenario));
  if (!failure.written_to.empty())
    text += fmt::format("\nreport: {}/report.html\n", failure.written_to);
  return text;
}

}  // namespace

Result<harness::Failure> investigate_in_terminal(harness::Failure failure,
                                                 harness::InvestigateOptions options) {
  const Interruption interruption;
  Progress progress("runs");
  options.on_progress = [&](std::string_view doing, std::uint64_t runs) {
    progress.show(runs, ", " + std::string(doing));
  };
  options.stop = [&, also = options.stop] { return interruption.requested() || also(); };
  options.is_interrupted = [&] { return interruption.requested(); };
  return harness::investigate(std::move(failure), options);
}

std::string origin_text(const harness::Failure& failure) {
  std::string text = failure.origin.empty() ? "" : failure.origin + "\n";
  for (const std::string& need : failure.needs) text += "  " + need + "\n";
  return text;
}

std::string conditions_text(const harness::Scenario& scenario) {
  const std::vector<reports::Row> rows = scenario.system->reporting().conditions(scenario);
  return rows.empty() ? "" : "\n" + reports::rows_text(rows);
}

nlohmann::ordered_json explained_json(const harness::Failure& failure) {
  nlohmann::ordered_json json{{"origin", failure.origin},
                              {"needs", failure.needs},
                              {"scenario", harness::write_scenario(failure.scenario)},
                              {"seed", failure.seed},
                              {"explanation", to_json_value(failure.explanation)}};
  if (failure.impact_as_found) json["impact_as_found"] = *failure.impact_as_found;
  return json;
}

ExitCode why(const WhyOptions& options) {
  Result<harness::Failure> asked = load_failure(options.failure);
  if (!asked) return refuse_why(asked.error().detail);
  if (const Result<> ready =
          options.out.empty() ? Result<>() : harness::prepare_artifact_folder(options.out);
      !ready)
    return refuse_why("--out " + ready.error().detail);
  if (!prepare_conclusion(options.ci) || !prepare_runs(asked->scenario)) return ExitCode::usage;
  const Interruption interruption;

  const std::string report_folder = asked->folder;
  if (!options.rule.empty()) {
    asked->rule = options.rule;
    asked->explanation = {};
    asked->hash.clear();
    asked->folder.clear();  // The existing page keeps its own rule.
  }

  // A page that was already shrunk is not shrunk again, because the user is asking about the run
  // that the page shows.
  using enum harness::InvestigateOptions::Shrinking;
  const Result<harness::Failure> failure = investigate_in_terminal(
      *asked, {.shrinking = options.no_shrink || !asked->needs.empty() ? none : within_budget,
               .budget = Duration(options.budget_ns),
               .out = options.out,
               .jobs = options.jobs,
               .branches = options.branches});
  const InvestigationEnd end{"why", asked->seed, interruption.requested(), options.json,
                             options.ci};
  if (!failure) return end.without_result(failure.error());

  if (!failure->written_to.empty() && options.json)
    fmt::print(stderr, "\nreport: {}/report.html\n", failure->written_to);
  const ExitCode code =
      end.with_result(failure->explanation.chain.size(), why_text(*failure, end.is_interrupted),
                      explained_json(*failure));
  if (failure->written_to.empty() && !report_folder.empty())
    fmt::print(
        stderr,
        "\nThe report in {} is unchanged. Pass --out DIR to write one with this explanation.\n",
        report_folder);
  return code;
}

}  // namespace faultline::cli
