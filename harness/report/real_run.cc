#include "harness/report/real_run.h"

#include <algorithm>

#include "harness/report/artifact.h"
#include "harness/report/run_summary.h"
#include "harness/shrink/real_failure.h"
#include "harness/why/experiments.h"

namespace faultline::harness {
namespace {

// Nobody knows in advance which messages will matter, so all are kept, up to about 200 MB.
constexpr std::size_t real_messages_max = 300'000;

}  // namespace

RealRun run_on_real_servers(Failure failure, const RunOptions& watching,
                            const std::string& folder) {
  std::size_t messages = 0;
  Time last_kept{};
  const auto keeps = [&](Time at) {
    if (folder.empty() || ++messages > real_messages_max) return false;
    last_kept = at;
    return true;
  };
  RecordedRun run = record_in_this_process(failure.scenario, failure.seed, watching, keeps);
  const RunRecord record = run.record;
  failure.as_run = scenario_as_run(run.result.sampled, record.events);

  failure.rule = finding_to_report(failure, run.result).anomaly;
  if (record.violation_of(failure.rule) != nullptr)
    failure.explanation = explain(run.result.sampled, failure.seed, record,
                                  {failure.rule, record.outcome}, /*budget=*/Duration{}, {});
  reports::Summary summary = summary_of(failure, run.result);
  if (folder.empty()) return {std::move(run.result), std::move(summary), {}};

  SampledRun drawn = diagram_of_recorded(failure, std::move(run));
  if (messages > real_messages_max) drawn.diagram.messages_until = last_kept - record.set_up_time;
  Result<> written = write_artifact_of(folder, failure, record, drawn);
  return {std::move(drawn.result), std::move(summary), std::move(written)};
}

}  // namespace faultline::harness
