#include "harness/systems/kafka/promises.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "checkers/log/bounds.h"
#include "harness/scenario/property.h"
#include "harness/systems/kafka/spec/tolerance.h"
#include "harness/systems/kafka/topics/retained_topics.h"

namespace faultline::harness {

checkers::LogPromises promises_of(const ScenarioClients& clients) {
  const RunState& state = clients.state();
  checkers::LogPromises promises;
  promises.tolerated = tolerated(state.scenario);
  // A send may consist of several batches, and the rules treat a send with acks=0 or 1 as
  // indefinite.
  promises.indefinite_in_order = false;
  promises.polls_take_turns = true;
  promises.read_uncommitted_processes = state.processes.read_uncommitted();

  // A duplicate is a failure for idempotent producers, or for all producers if the scenario forbids
  // duplicates.
  constexpr std::string_view duplicate = checkers::anomaly::duplicate;
  if (!tolerates(state.scenario, duplicate) && !forbids(state.scenario, duplicate)) {
    promises.tolerated.emplace_back(duplicate);
    promises.idempotent_processes = state.processes.idempotent();
  }

  for (const auto& workload : clients.workloads()) workload->promise(promises);
  return promises;
}

void add_property_bounds(const RunState& state, checkers::Guarantees& guarantees) {
  for (const Property& property : state.scenario.properties) {
    if (property.measure == Measure::none || is_sampled_in_cluster(property.measure)) continue;
    checkers::MeasureBound& bound =
        guarantees.bounds.emplace_back(measure_bound_of(property, state.scenario.duration));
    for (const auto& [index, partition] : state.run.result.history.topic_partitions) {
      if (property.topics.empty() || std::ranges::contains(property.topics, partition.topic))
        bound.partitions.push_back(index);
    }
  }
}

// A run must stay the same under forbid_loss(), so no loss that it could forbid ends the workload.
// The final reads show those anyway.
bool suspects_failure(const ScenarioClients& clients) {
  RunState& state = clients.state();
  const std::vector<Exemption> exemptions = state.run.result.exemptions;
  const checkers::LogPromises promises = promises_of(clients);
  state.run.result.exemptions = exemptions;  // The last check adds them, once.
  checkers::LogHistory history = state.recorder.history();
  checkers::count_times_from(state.run.began(), history);
  add_ages_and_sizes(state, promises, history);
  return std::ranges::any_of(
      checkers::check_run_log(history, promises).findings, [](const checkers::Finding& one) {
        return one.failure && !checkers::is_loss(one.anomaly) &&
               checkers::rule_of(one.anomaly).severity == checkers::Severity::safety;
      });
}

}  // namespace faultline::harness
