#include "harness/report/real_run.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/report/artifact.h"
#include "harness/report/evidence_folder.h"
#include "harness/report/run_summary.h"
#include "harness/shrink/real_failure.h"
#include "harness/system.h"
#include "harness/why/experiments.h"

namespace faultline::harness {
namespace {

// Nobody knows in advance which messages will matter, so all are kept, up to about 200 MB.
constexpr std::size_t real_messages_max = 300'000;

bool has_passed(const RunResult& result) {
  return result.findings.empty() && result.tolerated_losses().empty();
}

// The evidence must survive in a read-only working directory too.
std::string default_evidence_folder() {
  constexpr const char* usual = "run-report";
  if (prepare_folder(usual)) return usual;
  std::error_code ignored;
  std::string folder = std::filesystem::temp_directory_path(ignored) / "run-report-XXXXXX";
  return ::mkdtemp(folder.data()) != nullptr ? folder : usual;
}

Result<std::string> keep_evidence(const std::string& wanted, const Failure& failure,
                                  const RunRecord& record, const SampledRun& run) {
  const EvidenceFolder folder = TRY(EvidenceFolder::reserve(wanted, wanted + "-run-"));
  TRY(prepare_artifact_folder(folder.path()));
  folder.begin();
  TRY(write_artifact_of(folder.path(), failure, record, run));
  if (has_passed(run.result)) TRY(folder.mark_as_passed());
  return folder.path();
}

}  // namespace

bool can_replay(const Scenario& scenario) {
  const std::vector<ExternalProgram> programs =
      scenario.system->hosting().external_programs(scenario);
  return !scenario.real && std::ranges::all_of(programs, &ExternalProgram::is_isolated);
}

Result<std::string> keep_history_and_logs(const RunResult& result) {
  const std::string wanted =
      default_evidence_folder() + "/" + file_name_from(result.sampled.name) + "-real-time";
  const EvidenceFolder folder = TRY(EvidenceFolder::reserve(wanted, wanted + "-run-"));
  TRY(write_history_and_logs(folder.path(), result));
  return folder.path();
}

RealRun run_on_real_servers(Failure failure, const RunOptions& watching, const std::string& out,
                            const std::string& name) {
  std::size_t messages = 0;
  Time last_kept{};
  const auto keeps = [&](Time at) {
    if (++messages > real_messages_max) return false;
    last_kept = at;
    return true;
  };
  RunOptions options = watching;
  options.keep_trace = !failure.scenario.real;  // The log of a program is kept only with the trace.
  RecordedRun run = record_in_this_process(failure.scenario, failure.seed, options, keeps);
  const RunRecord record = run.record;
  if (watching.drive) failure.scenario.steps = run.result.sampled.steps;
  failure.as_run = scenario_as_run(run.result.sampled, record.events);

  failure.rule = finding_to_report(failure, run.result).anomaly;
  if (record.violation_of(failure.rule) != nullptr)
    failure.explanation = explain(run.result.sampled, failure.seed, record,
                                  {failure.rule, record.outcome}, /*budget=*/Duration{}, {});
  reports::Summary summary = summary_of(failure, run.result);
  if (out.empty() && (watching.drive || has_passed(run.result)))
    return {std::move(run.result), std::move(summary), std::string()};

  SampledRun drawn = diagram_of_recorded(failure, std::move(run));
  if (messages > real_messages_max) drawn.diagram.messages_until = last_kept - record.set_up_time;
  Result<std::string> written = keep_evidence(
      (out.empty() ? default_evidence_folder() : out) + "/" + name, failure, record, drawn);
  return {std::move(drawn.result), std::move(summary), std::move(written)};
}

}  // namespace faultline::harness
