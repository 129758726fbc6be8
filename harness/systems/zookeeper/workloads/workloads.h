// The workloads of one run. A deployment asks them together, and so knows none of them.
#pragma once

#include <map>
#include <memory>

#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {

class Workloads {
 public:
  /// `state` must outlive the workloads.
  explicit Workloads(RunState& state);

  /// The program of a client's node. It opens a new session when its session has ended, and runs
  /// until the process is ended.
  void run(Env& env, const ClientSpec& client);

  StepPerformer* performer() const;
  NodeNames resolve(std::string_view role) const;
  void add_status(std::vector<reports::Row>& rows) const;

  /// Describes a client that has not finished a step after `since`, or returns an empty string.
  std::string stuck_client(Time since) const;
  /// Returns how long a client may wait while each of the others has its turn.
  Duration all_turns() const;
  std::string false_belief() const;

  void add_metrics(RunResult& result) const;
  void check();

 private:
  RunState& state_;
  std::map<WorkloadKind, std::unique_ptr<Workload>> workloads_;
};

}  // namespace faultline::harness::zk
