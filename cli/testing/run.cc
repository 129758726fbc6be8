#include "cli/testing/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "cli/common/colour.h"
#include "cli/common/interruption.h"
#include "cli/testing/run_findings.h"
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
#include "reports/json_text.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

ExitCode trace_seed(const RunOptions& options, const harness::Scenario& scenario,
                    std::uint64_t seed) {
  const Result<> written = harness::in_own_process([&] {
    return harness::write_trace(options.trace,
                                harness::run_scenario(scenario, seed, {.keep_trace = true}).trace);
  });
  if (written) return ExitCode::ok;
  std::fprintf(stderr, "no trace: %s\n", written.error().detail.c_str());
  return ExitCode::internal;
}

bool has_campaign_report(const RunOptions& options, const RunInput& input) {
  return !options.out.empty() && input.seeds.size() > 1;
}

Result<> save_campaign(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                       bool is_one_of_several) {
  reports::Overview overview =
      totals.campaign.overview(totals.seconds, command_for(options, input.file, "SEED"));
  // Files in different folders may have the same name.
  if (is_one_of_several) overview.name = input.file;
  return harness::save_overview(options.out, overview);
}

// Writes index.html and returns a row with its path or the error. Call this after the reports are
// written, because the page links to them. `saved` is the result of save_campaign().
reports::Row write_campaign_report(const RunOptions& options, const Result<>& saved) {
  const Result<> written = saved ? harness::write_index(options.out) : saved;
  return {written ? "campaign" : "no report",
          written ? options.out + "/index.html" : written.error().detail};
}

std::vector<reports::TestCase> cases_of(const RunOptions& options, const RunInput& input,
                                        const harness::Campaign& campaign) {
  return campaign.test_cases(
      input.file, [&](std::uint64_t seed) { return command_for(options, input.file, seed); });
}

ExitCode run_one(const RunOptions& options, RunInput input) {
  const harness::Scenario& scenario = input.failure.scenario;
  if (options.live) print_at_once(options, sampled_text(scenario, input.seeds.first) + "\n");
  std::optional<Interruption> interruption;
  if (input.seeds.size() > 1 || options.real) interruption.emplace();
  const std::optional<RunTotals> totals = run_variants(options, input, interruption);
  if (!totals) return ExitCode::internal;

  const harness::Campaign& campaign = totals->campaign;
  print_at_once(options, verdict_line(stream_for_people(options), campaign) + "\n");
  nlohmann::ordered_json json =
      options.json ? campaign.json(totals->seconds) : nlohmann::ordered_json();
  RunFindings findings = findings_of(options, input, *totals);
  if (options.json) add_findings(findings, json);
  RunOutput& output = findings.output;
  if (has_campaign_report(options, input))
    output.notes.push_back(
        write_campaign_report(options, save_campaign(options, input, *totals, false)));
  if (options.verbose && !options.live && input.seeds.size() == 1)
    output.details.insert(0, "\n" + sampled_text(scenario, input.seeds.first));

  output.print(stream_for_people(options), options.verbose);
  if (options.json) fmt::print("{}\n", reports::json_text(json, 2));

  if (!options.trace.empty()) {
    if (const ExitCode traced = trace_seed(options, scenario, input.seeds.first);
        traced != ExitCode::ok)
      return traced;
  }
  return tell_ci(options.ci, scenario.name, cases_of(options, input, campaign), totals->seconds,
                 campaign.exit_code());
}

// What the JSON of several scenarios says about all of them.
struct ScenariosSummary {
  std::vector<std::string> warnings;
  bool is_violated = false;
  std::string failure_page;  // The report of the first violation.

  void add(const RunInput& input, const harness::Campaign& campaign, const RunFindings& findings) {
    for (const std::string& warning : campaign.warnings())
      warnings.push_back(input.file + ": " + warning);
    if (is_violated || !campaign.has_unexpected_violation()) return;
    is_violated = true;
    failure_page = findings.failure_page;
  }
};

nlohmann::ordered_json json_of_several(const ScenariosSummary& summary,
                                       const nlohmann::ordered_json& results,
                                       std::size_t scenario_count, ExitCode worst) {
  nlohmann::ordered_json json{{"as_expected", worst == ExitCode::ok},
                              {"exit_code", static_cast<int>(worst)},
                              {"violated", summary.is_violated},
                              {"warnings", summary.warnings},
                              {"scenarios_not_run", scenario_count - results.size()},
                              {"scenarios", results}};
  if (!summary.failure_page.empty()) json["failure"]["report"] = summary.failure_page;
  return json;
}

// Prints a line for each scenario as soon as it ends. Then prints the total, and the command that
// repeats the worst result.
ExitCode run_several(const RunOptions& options, const std::vector<RunInput>& inputs) {
  std::FILE* to = stream_for_people(options);
  std::size_t width = 0;
  for (const RunInput& input : inputs) width = std::max(width, input.file.size());

  ExitCode worst = ExitCode::ok;
  std::string command;
  std::size_t as_expected = 0;
  std::size_t with_loss = 0;
  double seconds = 0;
  std::vector<reports::TestCase> cases;
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  ScenariosSummary summary;
  Result<> saved;
  std::optional<Interruption> interruption;

  for (RunInput input : inputs) {
    interruption.emplace();
    const std::optional<RunTotals> totals = run_variants(options, input, interruption);
    if (!totals) return ExitCode::internal;

    const harness::Campaign& campaign = totals->campaign;
    print_at_once(options,
                  fmt::format("{:<{}}  {}\n", input.file, width, verdict_line(to, campaign)));
    nlohmann::ordered_json& json =
        all.emplace_back(options.json ? campaign.json(totals->seconds) : nlohmann::ordered_json());
    json["file"] = input.file;
    RunFindings findings;
    if (options.verbose || options.shrink || !options.out.empty() ||
        !can_replay(input.failure.scenario)) {
      findings = findings_of(options, input, *totals);
      if (options.json) add_findings(findings, json);
      const RunOutput& output = findings.output;
      if (options.verbose) output.print(to, true);
      print_at_once(options, options.verbose ? "\n" : reports::rows_text(output.notes));
    }

    summary.add(input, campaign, findings);
    if (has_campaign_report(options, input) && saved)
      saved = save_campaign(options, input, *totals, true);
    for (reports::TestCase& test : cases_of(options, input, campaign)) {
      test.name = input.file + ": " + test.name;
      cases.push_back(std::move(test));
    }

    const ExitCode code = campaign.exit_code();
    const harness::SeedReport* shown = campaign.seed_to_show();
    if (is_failure(code) && harness::worse_of(worst, code) != worst)
      command =
          command_for_terminal(options, input, shown != nullptr ? shown->seed : input.seeds.first);
    worst = harness::worse_of(worst, code);
    as_expected += code == ExitCode::ok ? 1 : 0;
    with_loss += campaign.impact().any() ? 1 : 0;
    seconds += totals->seconds;

    if (totals->interrupted) {
      if (all.size() < inputs.size()) worst = harness::worse_of(worst, ExitCode::interrupted);
      break;
    }
  }

  if (has_campaign_report(options, inputs.front()))
    print_at_once(options, reports::rows_text(std::vector{write_campaign_report(options, saved)}));
  Colour colour = worst == ExitCode::ok && with_loss == 0 ? Colour::green : Colour::yellow;
  if (is_failure(worst)) colour = Colour::red;
  fmt::print(to, "\n{}{}{}; {:.1f} s\n",
             coloured(to, colour,
                      fmt::format("{} of {} scenarios as expected", as_expected, inputs.size())),
             with_loss == 0 ? "" : fmt::format(", {} with loss", with_loss),
             interruption ? ", interrupted" : "", seconds);
  if (!command.empty())
    fmt::print(to, "To {}:\n{}\n",
               options.real ? "run the worst one again" : "replay the worst failure",
               coloured(to, Colour::plain, command));

  if (options.json)
    fmt::print("{}\n", reports::json_text(json_of_several(summary, all, inputs.size(), worst), 2));
  return tell_ci(options.ci, "scenarios", cases, seconds, worst);
}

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
  if (!can_write_artifacts(options, inputs->front()) || !prepare_ci(options.ci))
    return ExitCode::usage;

  // The output for a folder always has the same format, however many files the folder holds.
  const bool is_one_file = files.size() == 1 && files.front().path == options.scenarios.front();
  return is_one_file ? run_one(options, inputs->front()) : run_several(options, *inputs);
}

}  // namespace faultline::cli
