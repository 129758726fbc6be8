// The state of a Kafka run on our simulated brokers. It adds the conditions under which their
// invariants hold. Each monitor has its own tables.
#pragma once

#include <string>
#include <vector>

#include "checkers/invariants/log_invariants.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

struct BrokerState final : RunState {
  explicit BrokerState(Run& of_run);

  /// The invariants of the servers need not hold beyond the fault model.
  bool checks_invariants() const { return has_invariants && !run.is_beyond_fault_model(); }
  /// Returns whether no fault of the run can take an acknowledged record from a replica of the
  /// topic.
  bool keeps_acknowledged(const std::string& topic) const;
  /// Returns whether no election can lose a committed record of the topic either.
  bool keeps_committed(const std::string& topic) const;
  /// Returns the acknowledged records of a partition, by offset.
  std::vector<checkers::RecordAt> acknowledged_in(const TopicPartition& partition) const;

  // These members never change.
  const bool restores_leaders;  // See restores_preferred_leaders().
  /// Kafka syncs nothing. So a broker that is like it has them only if no fault loses unsynced
  /// data.
  const bool has_invariants;
};

}  // namespace faultline::harness
