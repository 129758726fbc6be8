// A Workload is one kind of client of an ensemble, with everything that concerns only this kind:
// its state, its steps, what it expects after the healing, its check and its metrics. It is written
// like a real application, with the recipes from ZooKeeper's documentation.
//
// To add one, write a file with its class and its WorkloadType, and add a line to workload_list.h.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/zookeeper/workloads/worker.h"

namespace faultline::harness::zk {

/// All clients of one kind share one object, which outlives their sessions and processes. It exists
/// only if the run has such a client.
class Workload {
 public:
  explicit Workload(RunState& state) : state_(state) {}
  Workload(const Workload&) = delete;
  Workload& operator=(const Workload&) = delete;
  virtual ~Workload() = default;

  // --- one session of a client ---

  virtual std::vector<zookeeper::Id> credentials(const ClientSpec& /*client*/) const { return {}; }
  /// Begins a session. Suspends. Errors: closed (a new session begins), cancelled.
  virtual Result<> set_up(Worker& /*worker*/) { return {}; }
  /// Is called again and again, each time after a pause and with a connection. Suspends. Errors:
  /// as for set_up().
  virtual Result<> step(Worker& worker) = 0;
  /// Returns whether step() is called without a pause, and also without a connection.
  virtual bool sets_own_pace() const { return false; }
  /// The client's session or process has ended, and so it believes nothing any more.
  virtual void forget(const std::string& /*client*/) {}

  // --- during the faults ---

  /// Returns what performs the steps of the scenario, if they are its own.
  virtual StepPerformer* performer() { return nullptr; }
  /// Returns the clients that have this role now.
  virtual NodeNames resolve(std::string_view /*role*/) const { return {}; }
  virtual void add_status(std::vector<reports::Row>& /*rows*/) const {}

  // --- after the healing ---

  /// Returns whether each client must call Worker::done() again.
  virtual bool must_finish_steps() const { return true; }
  /// Returns for how long `client` may keep other clients from their next step.
  virtual Duration longest_turn(const ClientSpec& /*client*/) const { return {}; }
  /// Describes what its clients believe wrongly, or returns an empty string.
  virtual std::string false_belief() const { return {}; }

  // --- the check ---

  virtual void add_metrics(RunResult& /*result*/) const {}
  /// Reports its findings, and adds the operations that it has kept apart to the run's history.
  virtual void check() {}

 protected:
  RunState& state_;
};

/// What is known about a workload before there is a run.
struct WorkloadType {
  std::unique_ptr<Workload> (*make)(RunState& state) = nullptr;
  bool is_checked_from_outside = false;  // It needs no zxids, and so suits any ZooKeeper server.
  bool needs_simulator = false;
  bool changes_voters = false;
  bool expects_first_values = false;  // No counter may begin near its limit.
};

template <class Kind>
std::unique_ptr<Workload> make_workload(RunState& state) {
  return std::make_unique<Kind>(state);
}

#define FAULTLINE_DECLARE_TYPE(kind, word) extern const WorkloadType kind##_type;
FAULTLINE_ZOOKEEPER_WORKLOADS(FAULTLINE_DECLARE_TYPE)
#undef FAULTLINE_DECLARE_TYPE

const WorkloadType& type_of(WorkloadKind kind);
/// Returns whether the type of any client's workload has this property.
bool any_workload(const ZooKeeperSpec& spec, bool WorkloadType::* property);

}  // namespace faultline::harness::zk
