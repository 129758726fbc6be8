#include "cli/testing/failure_input.h"

#include <fmt/format.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "base/text.h"
#include "cli/testing/consent.h"
#include "cli/testing/scenario_input.h"
#include "harness/report/replay.h"
#include "reports/html/report.h"

namespace faultline::cli {
namespace {

/// Returns whether the command line selects the same run that the report describes.
bool keeps_run(const FailureArgument& argument, const reports::Summary& summary) {
  return argument.settings.empty() && argument.bugs.empty() && argument.cluster.empty() &&
         (!argument.seed || argument.seed == summary.seed);
}

std::string variant_in(const reports::Summary& summary) {
  for (auto& finding : nlohmann::ordered_json::parse(summary.findings, nullptr, false)) {
    if (finding.is_object() && finding["anomaly"] == summary.anomaly)
      return finding["variant"].is_string() ? finding["variant"].get<std::string>() : "";
  }
  return {};
}

Result<harness::Scenario> scenario_in_report(const FailureArgument& argument,
                                             const std::string& file,
                                             const reports::Summary& summary) {
  Result<harness::Scenario> scenario =
      parse_scenario(argument.program, summary.scenario, file, argument.settings);
  const std::string own = harness::installed_name(argument.program.name);
  if (scenario || summary.command.empty() || summary.command.contains(own + " run "))
    return scenario;
  return Error(Errc::invalid_argument,
               fmt::format("{}: this report is of a system that {} lacks. Its own program replays "
                           "it: {}",
                           file, argument.program.name, summary.command));
}

Result<harness::Failure> failure_in_report(const FailureArgument& argument, const std::string& file,
                                           const std::string& page) {
  const Result<reports::Summary> summary = reports::summary_in(page);
  if (!summary) return Error(Errc::invalid_argument, file + ": " + summary.error().detail);
  if (reports::history_json_in(page))
    return Error(
        Errc::invalid_argument,
        file + ": this report has no scenario, but a history; pass it to `faultline check`");
  if (summary->scenario.empty() || !summary->seed)
    return Error(
        Errc::invalid_argument,
        file + ": this report has no scenario to replay, because it is of a history or a property");

  harness::Failure failure{.seed = *summary->seed};
  failure.scenario = TRY(scenario_in_report(argument, file, *summary));
  if (summary->is_real && !argument.searches_seed)
    fmt::print(stderr,
               "{}: a real run does not replay; only its scenario and seed are used. `shrink` "
               "searches for a seed that fails alike\n",
               file);
  if (summary->is_real && argument.searches_seed) {
    const std::string& as_run = summary->scenario_as_run;
    failure.as_run = TRY(parse_scenario(
        argument.program, as_run.empty() ? summary->scenario : as_run, file, argument.settings));
    failure.real_reason = {summary->anomaly, variant_in(*summary)};
  }
  if (summary->is_real || !keeps_run(argument, *summary)) return failure;

  failure.rule = summary->anomaly;
  failure.origin = summary->origin;
  failure.impact_as_found = summary->impact_as_found;
  failure.needs = summary->needs;
  failure.matrix = summary->matrix;
  // A different build may produce a different run from the same seed.
  if (summary->build == reports::assets::build) failure.explanation = summary->explanation;
  failure.build = summary->build;
  failure.hash = summary->hash;
  failure.read_files = summary->read_files;

  const std::filesystem::path folder = std::filesystem::path(file).parent_path();
  std::error_code ignored;
  if (std::filesystem::exists(folder / "events.txt", ignored))
    failure.folder = folder.empty() ? "." : folder.string();
  return failure;
}

}  // namespace

std::string failure_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored)
             ? (std::filesystem::path(path) / "report.html").string()
             : path;
}

namespace {

/// Returns the seed of a saved failure, which is in the first line that begins with "# seed N".
std::optional<std::uint64_t> seed_in_comment(std::string_view scenario) {
  constexpr std::string_view label = "# seed ";
  for (const std::string_view line : list_items(scenario, "\n")) {
    if (line.starts_with('[')) break;  // Only the part before the first table counts.
    if (!line.starts_with(label)) continue;

    const std::string_view rest = without_blanks(line.substr(label.size()));
    if (const auto seed = integer_value<std::uint64_t>(rest.substr(0, rest.find_first_of(" \r"))))
      return seed;
  }
  return std::nullopt;
}

// A failure and its origin are returned together, because the input may be a pipe, which can be
// read only once.
struct FailureAndSource {
  harness::Failure failure;
  bool is_from_report = false;
};

Result<FailureAndSource> failure_and_source(const FailureArgument& argument) {
  const std::string file = failure_file(argument.path);
  const InputFile input = TRY(read_input(argument.program, file));
  const bool is_report = reports::is_html(input.text) || file.ends_with(".html");
  std::optional<harness::Scenario> cluster;
  std::vector<std::string> settings = argument.settings;
  if (!argument.cluster.empty())
    cluster =
        TRY(load_cluster(argument.program, argument.cluster, settings, argument.allows_commands));
  harness::Failure failure;
  if (is_report) {
    failure = TRY(failure_in_report(argument, file, input.text));
  } else {
    failure.scenario = TRY(parse_scenario(argument.program, input.text, input.path, settings,
                                          cluster ? &*cluster : nullptr));
    failure.seed = seed_in_comment(input.text).value_or(failure.seed);
  }

  TRY(add_bugs(failure.scenario, argument.bugs));
  if (cluster) TRY(fit_to_cluster(failure.scenario, *cluster));
  failure.seed = argument.seed.value_or(failure.seed);
  failure.program = argument.program.name;
  failure.settings = argument.settings;
  return FailureAndSource{std::move(failure),
                          is_report || argument.is_from_folder || is_part_of_report(file)};
}

}  // namespace

Result<harness::Failure> read_failure(const FailureArgument& argument) {
  return TRY(failure_and_source(argument)).failure;
}

Result<harness::Failure> load_failure(const FailureArgument& argument) {
  FailureAndSource read = TRY(failure_and_source(argument));
  if (read.is_from_report)
    TRY(get_consent(failure_file(argument.path), read.failure.scenario, argument.allows_commands));
  return std::move(read.failure);
}

}  // namespace faultline::cli
