#include "harness/run/control_run.h"

#include <algorithm>
#include <utility>

#include "harness/steps/step_reader.h"

namespace faultline::harness {
namespace {

bool fails_disk(FaultKind kind) {
  return destroys_data(kind) || (kind >= FaultKind::sync_error && kind <= FaultKind::read_only);
}

std::set<std::string> failures_with_sound_disks(const RunResult& result,
                                                const RunOptions& options) {
  Scenario control = with_sound_disks(result.sampled);
  control.properties.clear();

  RunOptions unobserved{.on_checker = options.on_checker,
                        .operator_restarts = result.operator_restarts};
  if (options.on_control_tick)
    unobserved.on_tick = [&](const Run&, const Deployment&) { options.on_control_tick(); };
  return control.system->run(sample(control, result.seed), unobserved).unexcused;
}

void spare_disk(FaultSpec& fault) {
  fault.path.clear();
  fault.peer.clear();
  if (fault.kind == FaultKind::restore_backup &&
      fault.lasts) {  // It restarts the server at its end.
    Range<Duration>& start = fault.delay ? *fault.delay : fault.at;
    start.low = start.high = start.low + fault.lasts->low;
  }
  if (info_of(fault.kind).restart_after) {
    fault.kind = fault.kind == FaultKind::wipe ? FaultKind::power_loss : FaultKind::kill;
  } else {
    // Without a fault that has an effect, its episode would be left out.
    fault.kind = FaultKind::slow_disk;
    fault.latency = Range<Duration>{1ns, 1ns};
    fault.lasts = fault.lasts.value_or(Range<Duration>{1ms, 1ms});
  }
}

}  // namespace

Scenario with_sound_disks(Scenario sampled) {
  for (FaultSpec& fault : sampled.faults) {
    if (fails_disk(fault.kind)) spare_disk(fault);
  }
  // A step is checked again when it is performed, so it keeps only the keys of its new kind.
  change_fault_steps(sampled, [](FaultSpec& fault) {
    if (!fails_disk(fault.kind)) return true;
    spare_disk(fault);
    fault.share.reset();
    fault.count.reset();
    if (fault.kind != FaultKind::slow_disk) fault.lasts.reset();
    return true;
  });
  return sampled;
}

void decide_excuses(RunResult& result, const RunOptions& options) {
  const std::vector<ExcusedFailure> excused = std::exchange(result.excused, {});
  const auto is_in_doubt = [&](const ExcusedFailure& one) {
    return !one.is_certain && !std::ranges::contains(result.sampled.tolerate, one.finding.anomaly);
  };
  std::set<std::string> repeated;
  if (!options.deploy && std::ranges::any_of(excused, is_in_doubt)) {
    repeated = failures_with_sound_disks(result, options);
    result.metrics.push_back({"control_runs", "control runs with sound disks", 1});
  }

  std::vector<Exemption> standing;
  for (const ExcusedFailure& one : excused) {
    if (is_in_doubt(one) && repeated.contains(one.signature)) {
      result.add_failure(one.finding);
    } else if (one.exemption && !std::ranges::contains(standing, *one.exemption)) {
      standing.push_back(*one.exemption);
    }
  }
  result.exemptions.insert(result.exemptions.begin(), standing.begin(), standing.end());
}

}  // namespace faultline::harness
