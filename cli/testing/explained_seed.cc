#include "cli/testing/explained_seed.h"

#include <nlohmann/json.hpp>

#include "harness/why/experiments.h"
#include "harness/why/run_record.h"
#include "reports/json_text.h"

namespace faultline::cli {

std::string explained_seed_text(const harness::RunResult& result, const reports::Summary& summary,
                                const std::string& write_error) {
  return reports::json_text(nlohmann::ordered_json::array(
      {harness::to_json(harness::report_of(result)), reports::summary_json(summary), write_error}));
}

ExplainedSeed explained_seed_from(const std::string& text) {
  const auto parts = nlohmann::ordered_json::parse(text).get<std::vector<std::string>>();
  return {harness::seed_report_from_json(parts[0]),
          reports::read_summary(parts[1]).value().explanation, parts[2]};
}

std::string run_and_explain(const harness::Scenario& scenario, std::uint64_t seed,
                            const harness::RunOptions& watching,
                            const std::function<void(const harness::RunResult&)>& on_result) {
  const harness::RecordedRun run =
      harness::record_in_this_process(scenario, seed, watching, [](Time) { return false; });
  on_result(run.result);

  reports::Summary summary;
  if (const auto signature = harness::signature_of(run.record.outcome, scenario.expect, ""))
    summary.explanation =
        harness::explain(run.result.sampled, seed, run.record, *signature, Duration{}, {});
  // An application's failure also gets a stack trace, which takes more runs in any case.
  const harness::Violation* violation = run.record.violation_of(summary.explanation.rule);
  if (violation != nullptr && !violation->leads.empty()) summary.explanation = {};
  return explained_seed_text(run.result, summary, "");
}

}  // namespace faultline::cli
