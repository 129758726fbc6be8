#include "cli/testing/why.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "harness/campaign/files.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/tolerance.h"
#include "harness/why/why.h"
#include "reports/explanation_text.h"
#include "reports/harm_json.h"
#include "reports/json_text.h"
#include "reports/page/summary.h"

namespace faultline::cli {
namespace {

Result<harness::Failure> investigate(harness::Failure failure, harness::WhyOptions options, bool shrinks) {
  const Interruption interruption;
  Progress progress("runs");
  options.rule = failure.rule;
  if (options.jobs == 0) options.jobs = std::max(1u, std::thread::hardware_concurrency());
  options.on_progress = [&](std::string_view doing, std::uint64_t runs) { progress.show(runs, ", " + std::string(doing)); };
  options.stop = [&] { return interruption.requested(); };
  if (shrinks && options.budget > Duration{}) {
    const Result<harness::Diagnosis> diagnosis = harness::diagnose(failure.scenario, failure.seed, options);
    if (diagnosis) return harness::failure_of(diagnosis->shrunk, diagnosis->explanation, failure);
    if (diagnosis.error() != Errc::cancelled) return diagnosis.error();
    options.budget = {};
  }
  failure.explanation = TRY(harness::explain(failure.scenario, failure.seed, options));
  failure.rule = failure.explanation.rule;
  return failure;
}

// In a run that breaks no rule, the loss that it tolerates is what there is to explain.
Result<harness::Failure> investigate_loss_too(harness::Failure asked, const harness::WhyOptions& options, bool shrinks) {
  Result<harness::Failure> failure = investigate(asked, options, shrinks);
  const harness::Scenario strict = harness::forbidding_loss(asked.scenario);
  if (failure || failure.error() != Errc::not_found || strict == asked.scenario) return failure;
  asked.scenario = strict;
  asked.folder.clear();  // its page keeps the verdict that it has
  asked.command.clear();
  return investigate(std::move(asked), options, shrinks);
}

ExitCode give_up_why(const std::string& message, ExitCode code) {
  fmt::print(stderr, "{}\n", message);
  return code;
}

}  // namespace

harness::Failure at_first_sight(harness::Failure found, Duration budget, unsigned jobs) {
  Result<harness::Failure> known = investigate(found, {.jobs = jobs, .budget = budget, .futures = 4, .max_tries = 1}, true);
  return known ? *std::move(known) : std::move(found);
}

std::string origin_text(const harness::Failure& failure) {
  std::string text = failure.origin.empty() ? "" : failure.origin + "\n";
  for (const std::string& need : failure.needs) text += "  " + need + "\n";
  return text;
}

std::string explained_json(const harness::Failure& failure) {
  const auto summary = nlohmann::ordered_json::parse(reports::summary_json({.explanation = failure.explanation}));
  nlohmann::ordered_json json{{"origin", failure.origin},
                              {"needs", failure.needs},
                              {"scenario", harness::write_scenario(failure.scenario)},
                              {"seed", failure.seed},
                              {"explanation", summary.at("explanation")}};
  if (failure.harm_as_found) json["harm_as_found"] = *failure.harm_as_found;
  return reports::json_text(json, 2);
}

ExitCode why(const WhyOptions& options) {
  Result<harness::Failure> asked = load_failure(options.failure);
  if (!asked) return give_up_why(asked.error().detail, ExitCode::usage);
  if (const Result<> ready = options.out.empty() ? Result<>() : harness::prepare_folder(options.out); !ready)
    return give_up_why("--out " + ready.error().detail, ExitCode::usage);
  if (!options.rule.empty()) asked->rule = options.rule;

  // The reader of a page asks about the run that it shows.
  const bool was_shrunk = !asked->needs.empty();
  const Result<harness::Failure> failure =
      investigate_loss_too(*asked, {.jobs = options.jobs, .budget = Duration(options.budget_ns), .futures = options.futures},
                           !options.no_shrink && !was_shrunk);
  if (!failure) {
    return give_up_why(fmt::format("seed {}: {}", asked->seed, failure.error().detail),
                       failure.error() == Errc::not_found ? ExitCode::failed : ExitCode::internal);
  }
  const reports::Explanation& explanation = failure->explanation;
  if (options.json) {
    fmt::print("{}\n", explained_json(*failure));
  } else {
    if (const std::optional<checkers::Harm>& harm = failure->harm_as_found; harm && harm->any())
      fmt::print("{}\n", harm_text(*harm));
    fmt::print("{}{} experiments with seed {}{}.\n\n{}",
               explanation.complete && !failure->origin.empty() ? failure->origin + "\n" : origin_text(*failure),
               explanation.runs, failure->seed, explanation.complete ? "" : "; stopped before the end (--budget)",
               reports::explanation_text(explanation));
  }
  // An artifact gets the explanation if it is of the same run, and poorer in nothing.
  const bool updates = explanation.complete && failure->build == reports::assets::build && options.rule.empty();
  const std::string folder = options.out.empty() && updates ? failure->folder : options.out;
  if (folder.empty() && !asked->folder.empty())
    fmt::print(stderr, "\nThe page in {} is unchanged; --out DIR writes a page with this explanation.\n", asked->folder);
  if (folder.empty()) return ExitCode::ok;
  if (const Result<> written = harness::write_artifact(folder, *failure); !written)
    return give_up_why(written.error().detail, ExitCode::internal);
  fmt::print(options.json ? stderr : stdout, "\nreport: {}/report.html\n", folder);
  return ExitCode::ok;
}

}  // namespace faultline::cli
