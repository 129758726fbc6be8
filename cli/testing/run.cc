#include "cli/testing/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "cli/common/colour.h"
#include "cli/common/conclude.h"
#include "cli/common/interruption.h"
#include "cli/testing/run_findings.h"
#include "cli/testing/run_folder.h"
#include "cli/testing/run_input.h"
#include "cli/testing/run_output.h"
#include "cli/testing/run_seeds.h"
#include "cli/testing/scenario_input.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/own_process.h"
#include "harness/real/site.h"
#include "harness/report/artifact.h"
#include "harness/report/index.h"
#include "harness/report/real_run.h"
#include "harness/run/run.h"
#include "reports/conclusion.h"
#include "reports/json_text.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

Result<> trace_seed(const RunOptions& options, const RunInput& input) {
  return harness::in_own_process([&] {
    return harness::write_trace(
        options.trace,
        harness::run_scenario(input.failure.scenario, input.seeds.first, {.keep_trace = true})
            .trace);
  });
}

// The verdict is yellow for an expected failure or a loss.
std::string verdict_line(const RunOptions& options, const reports::Conclusion& conclusion,
                         const harness::Campaign& campaign) {
  return headline_for(stream_for_people(options), conclusion, campaign.seed_to_show() != nullptr) +
         "\n";
}

ExitCode run_one(const RunOptions& options, RunInput input, const Interruption& interruption) {
  const harness::Scenario& scenario = input.failure.scenario;
  if (options.live) print_at_once(options, sampled_text(scenario, input.seeds.first) + "\n");
  const RunTotals totals = run_variants(options, input, interruption);
  reports::Conclusion conclusion = conclusion_of(options, input, totals);

  // A failure is announced before it is investigated, unless a file may yet fail to be written.
  const bool writes_files =
      options.shrink || !options.out.empty() || !options.trace.empty() || !options.ci.junit.empty();
  const bool is_announced = is_failure(conclusion.verdict()) && !writes_files;
  if (is_announced) print_at_once(options, verdict_line(options, conclusion, totals.campaign));

  RunFindings findings = findings_of(options, input, totals, conclusion);
  RunOutput& output = findings.output;
  if (!options.out.empty()) {
    const bool is_campaign = input.seeds.size() > 1;
    if (is_campaign)
      save_campaign(options, input, totals, scenario.name, interruption, findings, conclusion);
    if (!interruption.requested()) mark_earlier_reports(options, input, findings, conclusion);
    if (is_campaign) {
      output.notes.push_back(write_campaign_report(options, conclusion));
    } else if (const Result<> refreshed = harness::refresh_index(options.out); !refreshed) {
      conclusion.record_output("--out", refreshed);
    }
  }
  if (!options.trace.empty() && !interruption.requested())
    conclusion.record_output("--trace", trace_seed(options, input));
  if (interruption.requested()) conclusion.interrupt();
  if (options.verbose && !options.live && input.seeds.size() == 1)
    output.details.insert(0, "\n" + sampled_text(scenario, input.seeds.first));

  const auto print = [&](const reports::Conclusion& concluded) {
    if (!is_announced) print_at_once(options, verdict_line(options, concluded, totals.campaign));
    output.print(stream_for_people(options), options.verbose);
    if (!options.json) return;
    nlohmann::ordered_json json = totals.campaign.json(concluded, totals.seconds);
    add_findings(findings, json);
    fmt::print("{}\n", reports::json_text(json, 2));
  };
  return conclude(std::move(conclusion), options.ci, scenario.name, totals.seconds, print);
}

// Runs several scenarios. It prints a line for each as soon as it ends. Then it prints the total,
// and the command that repeats the worst result.
class SeveralRuns {
 public:
  SeveralRuns(const RunOptions& options, const std::vector<RunInput>& inputs)
      : options_(options), inputs_(inputs), conclusion_(inputs.size(), "scenarios") {
    for (const RunInput& input : inputs) width_ = std::max(width_, input.file.size());
  }

  ExitCode run(const Interruption& interruption) && {
    for (const RunInput& input : inputs_) {
      if (!interruption.requested()) run_next(input, interruption);
    }
    if (!options_.out.empty())
      print_at_once(options_,
                    reports::rows_text(std::vector{write_campaign_report(options_, conclusion_)}));
    if (interruption.requested()) conclusion_.interrupt();

    conclusion_.set_headline(
        fmt::format("{} of {} scenarios as expected{}{}; {:.1f} s", as_expected_, inputs_.size(),
                    with_loss_ == 0 ? "" : fmt::format(", {} with loss", with_loss_),
                    interruption.requested() ? ", interrupted" : "", seconds_));
    return conclude(std::move(conclusion_), options_.ci, "scenarios", seconds_,
                    [this](const reports::Conclusion& concluded) { print_total(concluded); });
  }

 private:
  void run_next(RunInput input, const Interruption& interruption) {
    const RunTotals totals = run_variants(options_, input, interruption);
    const harness::Campaign& campaign = totals.campaign;
    reports::Conclusion own = conclusion_of(options_, input, totals);
    RunFindings findings;
    const bool is_investigated = options_.verbose || options_.shrink || !options_.out.empty() ||
                                 !can_replay(input.failure.scenario);
    if (is_investigated) findings = findings_of(options_, input, totals, own);
    if (!options_.out.empty()) {
      // Files in different folders may have the same name.
      save_campaign(options_, input, totals, input.file, interruption, findings, own);
      if (!interruption.requested()) mark_earlier_reports(options_, input, findings, own);
    }
    if (!options_.trace.empty() && !interruption.requested())
      own.record_output("--trace", trace_seed(options_, input));

    print_at_once(options_, fmt::format("{:<{}}  {}", input.file, width_,
                                        verdict_line(options_, own, campaign)));
    if (options_.verbose) findings.output.print(stream_for_people(options_), true);
    print_at_once(options_, options_.verbose ? "\n" : reports::rows_text(findings.output.notes));
    if (options_.json) add_json(input, totals, own, findings);

    if (is_failure(own.outcome()) && own.outcome() < worst_) {
      const harness::SeedReport* shown = campaign.seed_to_show();
      command_ =
          command_for_terminal(options_, input, shown != nullptr ? shown->seed : input.seeds.first);
      worst_ = own.outcome();
    }
    conclusion_.add_all(input.file, own);
    as_expected_ += own.outcome() == reports::Outcome::passed ? 1 : 0;
    with_loss_ += campaign.impact().any() ? 1 : 0;
    seconds_ += totals.seconds;
  }

  void add_json(const RunInput& input, const RunTotals& totals, const reports::Conclusion& own,
                const RunFindings& findings) {
    nlohmann::ordered_json& json = results_.emplace_back(totals.campaign.json(own, totals.seconds));
    json["file"] = input.file;
    add_findings(findings, json);

    for (const std::string& warning : totals.campaign.warnings())
      warnings_.push_back(input.file + ": " + warning);
    if (is_violated_ || !totals.campaign.has_unexpected_violation()) return;
    is_violated_ = true;
    failure_page_ = findings.failure_page;
  }

  void print_total(const reports::Conclusion& concluded) const {
    std::FILE* to = stream_for_people(options_);
    fmt::print(to, "\n{}\n", headline_for(to, concluded, with_loss_ > 0));
    if (!command_.empty())
      fmt::print(to, "To {}:\n{}\n",
                 options_.real ? "run the worst one again" : "replay the worst failure",
                 coloured(to, Colour::plain, command_));
    if (!options_.json) return;

    nlohmann::ordered_json json{{"conclusion", reports::conclusion_json(concluded)},
                                {"as_expected", concluded.outcome() == reports::Outcome::passed},
                                {"exit_code", static_cast<int>(concluded.exit_code())},
                                {"violated", is_violated_},
                                {"warnings", warnings_},
                                {"scenarios_not_run", inputs_.size() - results_.size()},
                                {"scenarios", results_}};
    if (!failure_page_.empty()) json["failure"]["report"] = failure_page_;
    fmt::print("{}\n", reports::json_text(json, 2));
  }

  // These members never change.
  const RunOptions& options_;
  const std::vector<RunInput>& inputs_;
  std::size_t width_ = 0;
  // These members sum up the scenarios so far.
  reports::Conclusion conclusion_;
  reports::Outcome worst_ = reports::Outcome::interrupted;  // Of the scenario of `command_`.
  std::string command_;
  std::size_t as_expected_ = 0;
  std::size_t with_loss_ = 0;
  double seconds_ = 0;
  nlohmann::ordered_json results_ = nlohmann::ordered_json::array();
  std::vector<std::string> warnings_;
  bool is_violated_ = false;
  std::string failure_page_;  // The report of the first violation.
};

}  // namespace

ExitCode run(const RunOptions& options) {
  if (options.list) {
    list_built_in_scenarios(options.program);
    return ExitCode::ok;
  }

  const Result<std::unique_ptr<harness::SiteOwner>> site =
      options.real ? harness::SiteOwner::open() : std::unique_ptr<harness::SiteOwner>();
  const std::vector<FailureArgument> files = files_to_run(options);
  const Result<std::vector<RunInput>> inputs =
      site ? load_inputs(options, files, options.real ? (*site)->site() : harness::RealSite())
           : site.error();
  if (!inputs) {
    fmt::print(stderr, "{}\n", inputs.error().detail);
    return ExitCode::usage;
  }

  if (options.lists_values) {
    for (const harness::KeyValues& key : values_of_keys(inputs->front().failure.scenario)) {
      for (const harness::Node& value : key.values)
        fmt::print("{}={}\n", key.path, harness::value_text(value));
    }
    return ExitCode::ok;
  }
  if (options.check_only) {
    for (const FailureArgument& file : files) fmt::print("{}: a scenario\n", file.path);
    return ExitCode::ok;
  }

  for (const RunInput& input : *inputs) {
    if (!prepare_runs(input.failure.scenario)) return ExitCode::usage;
  }
  // The output for a folder always has the same format, however many files the folder holds.
  const bool is_one_file = files.size() == 1 && files.front().path == options.scenarios.front();
  const bool has_index = !is_one_file || inputs->front().seeds.size() > 1;
  if (!can_write_artifacts(options, inputs->front(), has_index) || !prepare_conclusion(options.ci))
    return ExitCode::usage;

  const Interruption interruption;
  return is_one_file ? run_one(options, inputs->front(), interruption)
                     : SeveralRuns(options, *inputs).run(interruption);
}

}  // namespace faultline::cli
