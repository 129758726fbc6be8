#include "cli/testing/real_runs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/testing/failure_input.h"
#include "harness/real/fit.h"
#include "harness/real/own_servers.h"
#include "harness/report/real_run.h"
#include "runtime/asio/real_world.h"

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

harness::SeedAnswer run_real_seed(const harness::Failure& failure, harness::RunOptions watching,
                                  const std::string& out, const std::string& name,
                                  const std::function<void(const harness::RunResult&)>& on_result) {
  if (failure.scenario.real && failure.scenario.real->runs_nodes)
    watching.deploy = harness::deploy_own_servers;
  const harness::RealRun run = harness::run_on_real_servers(failure, watching, out, name);
  on_result(run.result);

  harness::SeedAnswer answer{.report = harness::report_of(run.result),
                             .explanation = run.summary.explanation};
  if (!run.folder) answer.artifact = {out, run.folder.error().detail};
  if (run.folder && !run.folder->empty()) answer.artifact = {*run.folder, std::nullopt};
  return answer;
}

ExitCode serve_node(const ServeOptions& options) {
  const auto run_on_machine = [&](const sim::Program& server) -> Result<> {
    RealOptions machine;
    machine.data_directory = "data/" + options.server;
    TRY(RealWorld::open(machine))->run(server);
    return {};
  };
  const Result<harness::Failure> read = read_failure({options.program, options.scenario});
  const Result<> served =
      read ? harness::serve_own_server(read->scenario, options.seed, options.server, run_on_machine)
           : read.error();
  if (!served) fmt::print(stderr, "{}\n", to_string(served.error()));
  return served ? ExitCode::ok : ExitCode::internal;
}

}  // namespace faultline::cli
