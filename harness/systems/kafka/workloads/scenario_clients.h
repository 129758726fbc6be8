// ScenarioClients runs our own clients against any broker implementation. First an admin client
// creates the topics. Then the scenario's clients run their workload. At the end a final reader
// reads everything.
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "harness/systems/kafka/clients/end_reader.h"
#include "harness/systems/kafka/liveness_failure.h"
#include "harness/systems/kafka/workloads/setup_load.h"

namespace faultline::harness {

class ScenarioClients {
 public:
  /// Adds the clients' nodes to the run. `state` outlives this.
  explicit ScenarioClients(RunState& state);
  ScenarioClients(const ScenarioClients&) = delete;
  ScenarioClients& operator=(const ScenarioClients&) = delete;

  /// Runs the world. Returns: whether the topics were made in time.
  bool create_topics();
  void create_topics_again(Duration delay);
  /// Starts the observers. The harness starts the scenario's own clients.
  void start();
  /// Records whether any client has sent or read a record so far. This excludes the final reader,
  /// which runs later in a fault-free cluster.
  void note_end_of_workload();
  /// Lets the clients finish their current operations. From now on, groups must make progress.
  void stop();
  /// Runs the world until the clients have ended, the final reads are made, and the share groups
  /// have drained. The time of their own work does not count towards `deadline`.
  /// Returns: the deadline for what follows, or nothing if they did not finish in time.
  std::optional<Time> finish(Time deadline);

  /// Returns how many sender ids have been allocated (record_number.h).
  std::uint32_t senders() const { return senders_; }
  /// Returns whether a write and a commit of each group have begun since then, and succeeded.
  bool have_worked_since(Time since) const;
  /// Returns a failure if no write that began after `since` has succeeded, and one of them has
  /// failed after `overdue` or has been waiting since then.
  LivenessFailure refused_writes(Time since, Time overdue) const;
  const FinalReads& reads() const { return reads_; }
  const EndReader& end_reader() const { return end_reader_; }
  Time stopped_at() const { return stopped_at_; }
  bool have_achieved() const { return have_achieved_; }
  bool have_finished() const { return have_finished_; }

 private:
  struct Client {
    std::string name;
    sim::NodeId node = sim::no_node;
    std::uint64_t count = 0;  // The number of starts of a consumer or an admin.
  };

  template <class MakeProgram>
  void add_group(const std::string& name, std::int64_t count, MakeProgram make_program);
  template <class Kind, class State>
  void add_members(const Kind& spec, void (*program)(Env&, State&, const Kind&, MemberLife&));
  bool have_ended(std::size_t clients) const;
  bool drain_share_groups();

  // These members never change.
  RunState& state_;
  Run& run_;
  std::uint32_t senders_ = 0;
  sim::NodeId setup_ = sim::no_node;
  sim::NodeId operator_ = sim::no_node;
  sim::NodeId reader_ = sim::no_node;
  sim::NodeId end_reader_node_ = sim::no_node;
  sim::NodeId share_observer_ = sim::no_node;
  std::size_t first_share_member_ = 0;  // An index of clients_.
  // These members change, and exist only in memory.
  EndReader end_reader_{state_};
  std::deque<Client> clients_;
  FinalReads reads_;
  Time stopped_at_{};
  SetUpProgress set_up_;
  bool have_achieved_ = false;
  bool have_finished_ = false;
};

}  // namespace faultline::harness
