#include "cli/testing/why.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "cli/testing/scenario_input.h"
#include "harness/report/artifact.h"
#include "harness/scenario/scenario_file.h"
#include "reports/explanation_text.h"
#include "reports/impact_json.h"
#include "reports/json_fields.h"
#include "reports/json_text.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

ExitCode give_up_why(const std::string& message, ExitCode code) {
  fmt::print(stderr, "{}\n", message);
  return code;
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
  if (!asked) return give_up_why(asked.error().detail, ExitCode::usage);
  if (const Result<> ready =
          options.out.empty() ? Result<>() : harness::prepare_artifact_folder(options.out);
      !ready)
    return give_up_why("--out " + ready.error().detail, ExitCode::usage);
  if (!prepare_runs(asked->scenario)) return ExitCode::usage;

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
  if (!failure) {
    if (failure.error() == Errc::already_exists)
      return give_up_why(failure.error().detail, ExitCode::usage);
    return give_up_why(fmt::format("seed {}: {}", asked->seed, failure.error().detail),
                       failure.error() == Errc::not_found ? ExitCode::failed : ExitCode::internal);
  }

  const reports::Explanation& explanation = failure->explanation;
  if (options.json) {
    fmt::print("{}\n", reports::json_text(explained_json(*failure), 2));
  } else {
    if (const std::optional<checkers::Impact>& impact = failure->impact_as_found;
        impact && impact->any())
      fmt::print("{}\n", impact_text(*impact));
    fmt::print("{}{} experiments with seed {}{}.\n\n{}",
               explanation.complete && !failure->origin.empty() ? failure->origin + "\n"
                                                                : origin_text(*failure),
               explanation.runs, failure->seed,
               explanation.complete ? "" : "; stopped before the end (--budget)",
               reports::explanation_text(explanation));
    fmt::print("{}", conditions_text(failure->scenario));
  }

  if (!failure->written_to.empty()) {
    fmt::print(options.json ? stderr : stdout, "\nreport: {}/report.html\n", failure->written_to);
  } else if (!report_folder.empty()) {
    fmt::print(
        stderr,
        "\nThe report in {} is unchanged. Pass --out DIR to write one with this explanation.\n",
        report_folder);
  }
  return ExitCode::ok;
}

}  // namespace faultline::cli
