#include "app/plan/control_runs.h"

#include <algorithm>
#include "app/plan/input_runs.h"

namespace faultline::harness {
namespace {

/// Returns the moment before the program's most important write, which may be its commit, or that
/// after its fetch.
std::optional<Moment> moment_at(Purpose purpose, const WireTrace& baseline) {
  const bool is_after = purpose == Purpose::fetch;
  for (const RequestKind* request : all_request_kinds()) {
    for (const auto& [moment, times] : baseline.moments) {
      if (request->purpose == purpose && moment.first == request->after.name)
        return Moment{request, is_after, moment.second};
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
  for (const Purpose purpose : {Purpose::fetch, Purpose::write}) {
    const std::optional<Moment> moment = moment_at(purpose, setting.baseline);
    if (!moment || moment->times_in(setting.baseline) == nullptr) continue;
    // No timeout of the broker's client expires in the first delay, and most do in the second.
    const FaultMaker make(*moment);
    const Duration harmless =
        std::min(setting.baseline.client.timeouts.shortest / 3, short_fault_time / 2);
    for (const Duration length : {harmless, late_by})
      add(Excuse::delay, FaultCategory::pause, *moment,
          make.lasting(FaultKind::pause, actor,
                       std::chrono::ceil<std::chrono::milliseconds>(length)));
    if (accepts_redelivery && purpose == Purpose::write)
      add(Excuse::redelivery, FaultCategory::kill, *moment, make.fault(FaultKind::kill, actor));
  }

  // The program itself repeats a call to a server, so it may count those attempts.
  for (const auto& [reached, times] : setting.baseline.moments) {
    const RequestKind* request = kind_with_probe(reached.first);
    if (!accepts_redelivery || request == nullptr || reached.second.empty()) continue;
    const Moment moment{request, reached.first == request->after.name, reached.second};
    const std::vector<FaultForm> errors = forms_of(FaultCategory::error_response, moment, setting);
    if (!moment.is_after && !errors.empty())
      add(Excuse::redelivery, FaultCategory::error_response, moment, errors.front().front());
  }

  // A request waits in no queue, so only the program's own retries make it late. Those may begin
  // only when its client has given up.
  const std::optional<Moment> write = moment_at(Purpose::write, setting.baseline);
  if (accepts_redelivery && write &&
      std::ranges::any_of(setting.baseline.input, &FedRecord::is_request)) {
    std::vector<FaultForm> errors = forms_of(FaultCategory::lasting_error, *write, setting);
    for (const Duration length : {short_fault_time, outage_time}) {
      if (errors.empty() || write->times_in(setting.baseline) == nullptr) break;
      errors.front().front().lasts = {{length, length}};
      add(Excuse::redelivery, FaultCategory::lasting_error, *write, errors.front().front());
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
