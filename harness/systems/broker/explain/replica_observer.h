// ReplicaObserver records which records each replica of each partition gains and loses, for the
// report's look-up. It inspects a broker after each of its turns, and reads only its memory, so the
// run stays the same.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/node/broker.h"
#include "checkers/sentence.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/monitors/changed_replicas.h"
#include "reports/html/details/record_trails.h"
#include "sim/world.h"

namespace faultline::harness {

class ReplicaObserver {
 public:
  /// `zero` is the time of the world at which the workload begins. Call this after the observers
  /// that replace the world's tap. Requires: the observer outlives `world`.
  void attach(sim::World& world, Deployment& deployment, Time zero);

  /// The names of the senders so far. Unlike those of the history, they outlive the run.
  const checkers::Names& names() const { return names_; }
  const std::vector<reports::LogChange>& changes() const { return changes_; }

 private:
  using Kind = reports::RecordStep::Kind;
  struct Replica {
    std::weak_ptr<const Partition> object;  // Another object has opened the log again.
    std::int64_t start = 0;
    std::int64_t end = 0;
    std::int64_t committed = 0;
  };
  struct Node {
    ChangedReplicas changed;
    std::map<TopicPartition, Replica> replicas;
  };

  void check(const reports::LogChange& blank, const Partition& partition, Replica& known);
  void note(reports::LogChange change, Kind kind, std::int64_t from, std::int64_t until);
  void note_growth(const reports::LogChange& blank, const Partition& partition, std::int64_t from);

  checkers::Names names_;
  std::map<std::string, Node> nodes_;
  std::vector<reports::LogChange> changes_;
};

}  // namespace faultline::harness
