// ScenarioClients owns the workloads of a run (workload.h), and takes them through its phases
// together. They work against any implementation of a broker.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/restart_plan.h"
#include "harness/systems/kafka/clients/member_life.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/steps/step_inbox.h"
#include "harness/systems/kafka/workloads/test_series.h"
#include "harness/systems/kafka/workloads/workload.h"

namespace faultline::harness {

class ScenarioClients {
 public:
  /// Makes the workloads, which add their nodes to the run. `state` outlives this.
  explicit ScenarioClients(RunState& state);
  ScenarioClients(const ScenarioClients&) = delete;
  ScenarioClients& operator=(const ScenarioClients&) = delete;

  // --- for the workloads ---

  RunState& state() const { return state_; }
  /// Adds a node whose program ends soon after WorkloadState::stopping is set. The final reads wait
  /// for that. A node that they must not wait for is added to the run itself.
  sim::NodeId add_client(const std::string& name, sim::Program program);
  /// Adds the `count` clients of a table. Their state, by node, goes into `lives`.
  template <class Table>
  void add_members(const Table& table, std::map<std::string, MemberLife>& lives,
                   void (*program)(Env&, WorkloadState&, const Table&, MemberLife&)) {
    for (std::int64_t i = 0; i < table.count; ++i) {
      const std::string node = node_name(table.name, i);
      MemberLife& life = lives[node] = {.node = node, .index = i, .sender = new_sender()};
      life.steps = add_inbox(node);
      if (life.steps != nullptr) life.steps->life = &life;
      clients_.push_back(add_member(
          node, [this, &table, &life, program](Env& env) { program(env, state_, table, life); }));
    }
  }
  /// Adds a node whose program ends soon after WorkloadState::is_closing() holds. The final reads
  /// do not wait for it.
  sim::NodeId add_member(const std::string& name, sim::Program program);
  /// Asks the member to leave its group and exit. It starts again `restart_after` its exit.
  /// Returns: false unless `node` is a member that is running.
  bool stop_member(const std::string& node, Duration restart_after);
  /// Returns how often the member has exited because of stop_member().
  std::uint64_t graceful_exits(const std::string& node) const { return members_.at(node).exits; }
  /// Starts one of RunState::absent_brokers. Returns: false if it is not among them.
  bool add_broker(const std::string& broker);
  /// Tells the workloads of the partitions that a request for `total` may add.
  void before_growth(const std::string& topic, std::int32_t total);
  /// Returns the inbox for the node's steps, or nullptr if the node works at its own rate.
  StepInbox* add_inbox(const std::string& node);
  /// Requires: add_inbox() has returned one.
  StepInbox& inbox(const std::string& node) { return inboxes_.at(node); }
  static std::string node_name(const std::string& table, std::int64_t index);
  /// Allocates an id for the sender of records (record_number.h).
  std::uint32_t new_sender() { return senders_++; }
  /// Returns whether no node of add_client() is running.
  bool have_ended() const;

  // --- for the deployment ---

  /// Runs the world. Returns: whether the topics and all else were made in time.
  bool set_up();
  /// Returns a sentence that names a client and a request which it needs in vain, or an empty
  /// string.
  std::string unlisted_request() const;
  void create_topics_again(Duration delay);
  void start();
  /// A fault is about to end the process of any node.
  void before_end(const std::string& node);
  /// Records whether any client has sent or read a record so far. This excludes the final reader,
  /// which runs later in a fault-free cluster.
  void note_end_of_workload();
  /// Lets the clients finish their current operations. From now on, groups must make progress.
  void stop();
  /// Runs the world until the clients have ended, and each workload has finished. The time of their
  /// own work does not count towards `deadline`.
  /// Returns: the deadline for what follows, or nothing if they did not finish in time.
  std::optional<Time> finish(Time deadline);

  /// Returns them in the order of workload_list.h.
  const std::vector<std::unique_ptr<Workload>>& workloads() const { return workloads_; }
  /// Returns how many sender ids have been allocated.
  std::uint32_t senders() const { return senders_; }
  TestSeries& tests() { return tests_; }
  Time stopped_at() const { return stopped_at_; }
  bool have_achieved() const { return have_achieved_; }
  bool have_finished() const { return have_finished_; }

 private:
  struct MemberNode {
    sim::NodeId id = sim::no_node;
    RestartPlan restart{};
    std::uint64_t exits = 0;
  };

  void set_closing(const std::string& node, bool is_closing);

  // These members do not change after the construction.
  RunState& state_;
  std::uint32_t senders_ = 0;
  std::vector<sim::NodeId> clients_;
  std::map<std::string, StepInbox> inboxes_;  // By node.
  std::vector<std::unique_ptr<Workload>> workloads_;
  std::vector<Workload*> in_order_of_finish_;
  // These members change, and exist only in memory.
  std::map<std::string, MemberNode> members_;
  std::map<std::string, std::int32_t> asked_partitions_;  // The highest total, by topic.
  TestSeries tests_;
  Time stopped_at_{};
  bool have_achieved_ = false;
  bool have_finished_ = false;
};

}  // namespace faultline::harness
