#include "cli/testing/real_runs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "harness/real/fit.h"
#include "harness/report/real_run.h"
#include "reports/json_text.h"

namespace faultline::cli {

Result<> make_real(harness::Failure& failure, const std::string& file,
                   const harness::RealSite& site, bool skips_unsupported) {
  const auto refusal = [&](const std::string& why) {
    return Error(Errc::invalid_argument, file + " cannot run on real processes: " + why);
  };
  Result<harness::Scenario> fitted = harness::fit_to_real_servers(failure.scenario, site);
  if (!fitted) return refusal(fitted.error().detail);
  if (const auto& parts = fitted->real->left_out; !parts.empty() && !skips_unsupported)
    return refusal(
        fmt::format("only the simulator has {}.\nAdd --skip-unsupported to run without {}.",
                    fmt::join(parts, ", "), parts.size() == 1 ? "it" : "them"));

  failure = {.scenario = *std::move(fitted),
             .seed = failure.seed,
             .program = failure.program,
             .settings = failure.settings};
  return {};
}

std::string run_real_seed(const harness::Failure& failure, const harness::RunOptions& watching,
                          const std::string& folder) {
  const harness::RealRun run = harness::run_on_real_servers(failure, watching, folder);
  return reports::json_text(nlohmann::ordered_json::array(
      {harness::to_json(harness::report_of(run.result)), reports::summary_json(run.summary),
       run.written ? "" : run.written.error().detail}));
}

RealSeed real_seed_from(const std::string& text) {
  const auto parts = nlohmann::ordered_json::parse(text).get<std::vector<std::string>>();
  return {harness::seed_report_from_json(parts[0]),
          reports::read_summary(parts[1]).value().explanation, parts[2]};
}

}  // namespace faultline::cli
