#include "app/cli/debug/debug.h"

#include <fmt/format.h>

#include "app/cli/debug/session.h"
#include "app/debugger_agent.h"
#include "app/model/applications.h"
#include "app/plan/fault_plan.h"
#include "app/system.h"
#include "cli/testing/scenario_input.h"
#include "cli/testing/why.h"

namespace faultline::cli {
namespace {

ExitCode give_up_debugging(const std::string& message, ExitCode code) {
  fmt::print(stderr, "{}\n", message);
  return code;
}

Result<> check_debuggable(const harness::Scenario& scenario) {
  if (scenario.system != &harness::application_system() || !has_programs(scenario))
    return Error(Errc::invalid_argument,
                 "`debug` needs a failure of `faultline app`, and this scenario has no "
                 "application. To follow another run, use `faultline run --live`.");
  for (const harness::Program* program : applications_of(scenario)) {
    if (program->real_time)
      return Error(Errc::invalid_argument, "A run in real time cannot be replayed or stopped.");
  }
  return {};
}

/// Returns the failure with the chain of a run on this machine. If the program has changed, or has
/// loaded a debugger, that run may need its faults at other moments.
Result<harness::Failure> find_again(const harness::Failure& saved) {
  const auto run = [&](const harness::Scenario& scenario, std::uint64_t seed) {
    return investigate_in_terminal({scenario, seed, saved.rule}, {.takes_stack_trace = false});
  };

  Result<harness::Failure> found = run(saved.scenario, saved.seed);
  for (const harness::Scenario& variant :
       saved.scenario.system->targeting().retargeted(saved.scenario)) {
    if (found || found.error() != Errc::not_found) break;
    found = run(variant, harness::baseline_seed);
  }
  return found;
}

}  // namespace

ExitCode debug(const DebugOptions& options) {
  Result<harness::Failure> saved = load_failure(options.failure);
  if (!saved) return give_up_debugging(saved.error().detail, ExitCode::usage);
  if (const Result<> checked = check_debuggable(saved->scenario); !checked)
    return give_up_debugging(checked.error().detail, ExitCode::usage);

  if (options.debugger) saved->scenario = with_debugger_agent(saved->scenario, *options.debugger);
  fmt::print(stderr, "Running the baselines and the failure{}.\n",
             options.debugger ? ", with the debugger loaded" : "");
  if (!prepare_runs(saved->scenario)) return ExitCode::usage;

  const Result<harness::Failure> failure = find_again(*saved);
  if (!failure && failure.error() != Errc::not_found)
    return give_up_debugging(failure.error().detail, ExitCode::internal);
  if (!failure)
    return give_up_debugging(
        options.debugger
            ? "The failure is gone with the debugger loaded, also with its faults at other "
              "moments. Without --debugger, you can still use the shell."
            : "The failure is gone, also with its faults at other moments. The program has changed "
              "since the report.",
        ExitCode::failed);

  if (const std::size_t steps = failure->explanation.chain.size(); options.step > steps)
    return give_up_debugging(fmt::format("--step: the chain has {} steps", steps), ExitCode::usage);
  if (saved->hash == fmt::format("0x{:016x}", failure->recorded_hash.value_or(0))) {
    fmt::print("This run matches the report, event for event.\n");
  } else if (!saved->hash.empty()) {
    fmt::print("{}, so this run is not the report's. It breaks the same rule.\n",
               options.debugger ? "The debugger takes time to load"
                                : "The program, its environment or Faultline has changed");
  }
  return DebugSession(options, *failure).run();
}

}  // namespace faultline::cli
