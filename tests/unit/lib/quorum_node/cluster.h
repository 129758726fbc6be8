// A quorum of simulated machines. Each machine formats its directory if necessary, listens for
// connections, proposes commands while it leads, and restarts when its process ends.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "oracle.h"
#include "quorum/node/node.h"
#include "sim/world.h"

namespace faultline::quorum::test {

inline raft::Config raft_config(Duration election_timeout) {
  raft::Config config;
  config.election_timeout = election_timeout;
  config.heartbeat_interval = std::min(election_timeout / 5, Duration(60ms));
  return config;
}

struct ClusterOptions {
  int voters = 3;
  int observers = 0;
  raft::Config raft = raft_config(300ms);
  std::uint64_t snapshot_after_bytes = std::uint64_t{4} << 20;
  bool workload = true;
  Duration pause{10ms};  // The longest pause between proposals.
  /// Whether the initial voters have moved, so that their addresses in the log are stale.
  bool moved = false;
};

class Cluster {
 public:
  struct Machine {
    sim::NodeId sim;
    raft::ReplicaKey key;
    std::string cluster_id = "test";
    bool founder = false;  // Whether this is one of the initial voters.
    bool listens = true;
    bool binds_all_addresses = false;
    Node* node = nullptr;  // This is set while the node runs.
    Ledger* ledger = nullptr;
    std::vector<Error> ends{};  // The reason for each exit of the process.
    int resets = 0;             // The number of snapshots installed, across all restarts.
    const std::function<void(Env&, Node&)>* job = nullptr;
  };

  Cluster(const sim::Options& world, ClusterOptions options);

  sim::World& world() { return world_; }
  Oracle& oracle() { return oracle_; }
  std::deque<Machine>& machines() { return machines_; }
  Machine& machine(std::size_t i) { return machines_.at(i); }
  Machine* leader();
  std::string host(std::size_t i) const { return "n" + std::to_string(i + 1); }
  raft::Voter voter(std::size_t i) const;
  NodeConfig config(std::size_t i) const;

  /// Adds a machine, which joins as an observer.
  std::size_t add_observer(bool listens);
  /// Adds a machine with a copy of the original's directory and its list of nodes.
  std::size_t add_copy_of(std::size_t original);
  /// Sets the desired voters. The leader moves towards this set, one change at a time.
  void want_voters(std::vector<std::size_t> voters) { wanted_ = std::move(voters); }
  bool has_wanted_voters();
  /// Replaces the disk of a stopped machine, which gives the machine a new directory id.
  void wipe(std::size_t i);
  void stop_workload() { working_ = false; }

  /// Runs `job` on a machine's node and waits for it to finish. Requires: the machine is running.
  void call(std::size_t i, const std::function<void(Env&, Node&)>& job);
  /// Runs the world and polls `reached` periodically. Returns whether `reached` became true before
  /// the timeout.
  bool run_until(const std::function<bool()>& reached, Duration timeout);
  /// Returns whether all machines are running and have applied the same entries.
  bool settled();
  /// Describes the state of each machine, for the message of a failing test.
  std::string describe() const;

 private:
  void add_machine(raft::DirectoryId directory, bool founder, bool listens);
  void live(std::size_t i, Env& env);
  Result<std::unique_ptr<Node>> open(std::size_t i, Env& env, Ledger& ledger);
  void listen(std::size_t i, Env& env, Node& node, TaskGroup& serving);
  void propose(Env& env, Node& node, std::size_t number);
  void read(Env& env, Node& node);
  void administer(std::size_t i, Env& env, Node& node);
  void change_voters(Node& node);

  ClusterOptions options_;
  Oracle oracle_;
  std::deque<Machine> machines_;
  std::vector<std::size_t> wanted_;
  std::uint64_t directories_ = 0;
  bool working_ = true;
  sim::World world_;  // This member is last, because its nodes use all members above.
};

}  // namespace faultline::quorum::test
