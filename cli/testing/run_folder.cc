#include "cli/testing/run_folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string_view>

#include "base/text.h"
#include "harness/campaign/output_files.h"
#include "harness/report/index.h"
#include "harness/report/real_run.h"
#include "harness/report/replay.h"
#include "harness/scenario/scenario_file.h"

namespace faultline::cli {
namespace {

// Returns the command that replays a seed in the folder of the index. Each reader has the built-in
// scenarios. Any other is saved there, with the options already applied.
std::function<std::string(const std::string&)> command_for_index(const RunOptions& options,
                                                                 const RunInput& input,
                                                                 reports::Conclusion& conclusion) {
  RunOptions portable = options;
  portable.program.name = harness::installed_name(options.program.name);
  std::string file = input.file;
  std::error_code ignored;
  if (std::filesystem::exists(file, ignored) || !options.cluster.empty()) {
    file = input.name + std::string(harness::campaign_scenario_suffix);
    conclusion.record_output("--out", harness::save_output(options.out + "/" + file,
                                                           write_scenario(input.failure.scenario)));
    portable.settings.clear();
    portable.bugs.clear();
    portable.cluster.clear();
    portable.skips_unsupported = false;
  }
  return [portable, file](const std::string& seed) { return command_for(portable, file, seed); };
}

std::string last_part_of(const std::string& folder) {
  return std::filesystem::path(folder).filename().string();
}

// Returns the folder of the first report that one of the runs has, or an empty text.
std::string report_among(const reports::FailureGroup& cause, const RunFindings& findings) {
  const auto run = std::ranges::find_if(cause.runs, [&](const reports::FailedRun& one) {
    return findings.folders.contains(one.seed);
  });
  return run == cause.runs.end() ? "" : last_part_of(findings.folders.at(run->seed));
}

}  // namespace

void save_campaign(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                   const std::string& title, const Interruption& interruption,
                   RunFindings& findings, reports::Conclusion& conclusion) {
  const auto command = command_for_index(options, input, conclusion);
  reports::Overview overview = totals.campaign.overview(conclusion, totals.seconds, command);
  overview.name = title;

  const bool replays = can_replay(input.failure.scenario);
  for (reports::FailureGroup& cause : overview.causes) {
    if (replays && report_among(cause, findings).empty() && !interruption.requested()) {
      report_further_seed(options, input, totals, totals.campaign.report(cause.runs.front().seed),
                          findings, conclusion);
    }
    cause.folder = report_among(cause, findings);
    for (reports::FailedRun& run : cause.runs) {
      if (!replays && findings.folders.contains(run.seed))
        run.folder = last_part_of(findings.folders.at(run.seed));
    }
  }
  for (const auto& [seed, folder] : findings.folders) overview.folders.insert(last_part_of(folder));
  conclusion.record_output("--out", harness::save_overview(options.out, input.name, overview));
}

void mark_earlier_reports(const RunOptions& options, const RunInput& input, RunFindings& findings,
                          reports::Conclusion& conclusion) {
  // A run that does not replay says nothing about an earlier one, whose evidence is never changed.
  if (!can_replay(input.failure.scenario)) return;

  std::set<std::uint64_t> seeds;
  std::error_code failure;
  for (std::filesystem::directory_iterator at(options.out, failure), end; !failure && at != end;
       at.increment(failure)) {
    const std::string name = at->path().filename().string();
    const std::optional<std::uint64_t> seed =
        integer_value<std::uint64_t>(std::string_view(name).substr(name.rfind('-') + 1));
    if (seed && name == artifact_name(input, *seed) && !findings.folders.contains(*seed) &&
        (input.seeds.size() > 1 || *seed == input.seeds.first))
      seeds.insert(*seed);
  }

  std::erase_if(seeds, [&](std::uint64_t seed) {
    const Result<bool> marked = harness::mark_report_as_old(artifact_folder(options, input, seed));
    if (!marked) conclusion.record_output("--out", marked.error());
    return !marked || !*marked;
  });
  if (seeds.empty()) return;
  findings.output.notes.push_back(
      {"old report",
       fmt::format("{}/report.html{}, of an earlier run",
                   artifact_folder(options, input, *seeds.begin()),
                   seeds.size() == 1 ? "" : fmt::format(" and {} more", seeds.size() - 1))});
}

reports::Row write_campaign_report(const RunOptions& options, reports::Conclusion& conclusion) {
  const Result<> written = harness::write_index(options.out);
  conclusion.record_output("--out", written);
  return {written ? "campaign" : "no report",
          written ? options.out + "/index.html" : written.error().detail};
}

}  // namespace faultline::cli
