#include "harness/systems/broker/broker_state.h"

#include <algorithm>

#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {

BrokerState::BrokerState(Run& of_run)
    : RunState(of_run),
      restores_leaders(restores_preferred_leaders(scenario)),
      // The faults of steps are not known yet.
      has_invariants(
          spec.checks.invariants &&
          (!is_like_kafka(scenario) || (!may_lose_unsynced(scenario) && scenario.steps.empty()))) {
  run.skips(spec.checks.invariants && !has_invariants,
            "all invariants in runs like Kafka, because a fault may take unsynced data");
  // Conformance tests and real clients expect the usual first values.
  if (spec.programs.empty() && std::ranges::none_of(spec.admins, has_conformance_tests))
    run.begin_counters_near_limits();
}

bool BrokerState::keeps_acknowledged(const std::string& topic) const {
  return disks_keep_promises(scenario) &&
         (syncs(topic) || (!may_lose_unsynced(scenario) && !auditing));
}

bool BrokerState::keeps_committed(const std::string& topic) const {
  return keeps_acknowledged(topic) && !allows_unclean_election(topic);
}

std::vector<checkers::RecordAt> BrokerState::acknowledged_in(
    const TopicPartition& partition) const {
  std::vector<checkers::RecordAt> records;
  const auto found = acknowledged.find(partition);
  if (found == acknowledged.end()) return records;
  for (const auto& [offset, number] : found->second) records.push_back({offset, number});
  return records;
}

}  // namespace faultline::harness
