#include "harness/app/plan/control_runs.h"

#include "harness/app/plan/input_runs.h"

namespace faultline::harness {
namespace {

/// Returns the moment before the program's most important write, which may be its commit.
std::optional<Moment> before_write(const AppTrace& baseline) {
  for (const RequestKind* request : all_request_kinds()) {
    for (const auto& [moment, times] : baseline.moments) {
      if (request->purpose == Purpose::write && moment.first == request->before.name)
        return Moment{request, false, moment.second};
    }
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::pair<Excuse, PlannedRun>> control_runs(const FaultSetting& setting) {
  std::vector<std::pair<Excuse, PlannedRun>> runs;
  const auto add = [&](Excuse event, FaultCategory category, const Moment& moment,
                       const FaultSpec& fault) {
    runs.emplace_back(
        event, run_at(category, {fault}, time_of(Occurrence::middle, moment, setting.baseline)));
  };

  const bool accepts_redelivery = setting.program.guarantee == checkers::Guarantee::at_least_once;
  if (const std::optional<Moment> before = before_write(setting.baseline)) {
    // No timeout of the client expires in the first delay, and most do in the second.
    const FaultMaker make(*before);
    const Duration harmless =
        std::min(setting.baseline.client.timeouts.shortest / 3, short_fault_time / 2);
    for (const Duration length : {harmless, late_by})
      add(Excuse::delay, FaultCategory::pause, *before,
          make.lasting(FaultKind::pause, actor,
                       std::chrono::ceil<std::chrono::milliseconds>(length)));
    if (accepts_redelivery) {
      const Moment after{before->request, true, before->server};
      add(Excuse::delay, FaultCategory::late_response, after,
          FaultMaker::with_latency(FaultMaker(after).fault(FaultKind::late_response, actor),
                                   late_by));
      add(Excuse::redelivery, FaultCategory::kill, *before, make.fault(FaultKind::kill, actor));
    }
  }

  if (accepts_redelivery && has_changeable_input(setting))
    runs.emplace_back(Excuse::redelivery, input_run(FaultCategory::repeat, FaultKind::repeat_record,
                                                    setting.program.reads.front(), setting));
  return runs;
}

Scenario with_control_runs(Scenario scenario) {
  for (Program& program : programs_of(scenario))
    program.control_runs = program.role() == Role::client;
  return scenario;
}

}  // namespace faultline::harness
