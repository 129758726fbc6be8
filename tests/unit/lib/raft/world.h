// Simulates a cluster of cores in virtual time. Messages can be lost, duplicated, delayed and
// reordered, disks can sync late, and nodes can lose power.
//
// The world has one thread and one event queue, and every random choice comes from the seed. The
// oracle checks every step. A test drives the world explicitly and gets only the faults that it
// requests, while chaos.h drives the world randomly.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/random.h"
#include "disk.h"
#include "oracle.h"
#include "quorum/raft/core.h"

namespace faultline::raft::testing {

struct Weather {
  Ratio lose{0, 1};
  Ratio repeat{0, 1};
  Ratio late{0, 1};  // The share of messages that take up to late_max instead of latency_max.
  Duration latency_max = 5ms;
  Duration late_max = 400ms;
  Duration sync_min = 100us;
  Duration sync_max = 5ms;
};

struct WorldOptions {
  std::uint64_t seed = 1;
  int voters = 3;
  int observers = 0;
  Config config = {.election_timeout = 100ms,
                   .heartbeat_interval = 20ms,
                   .max_append_bytes = 200,
                   .max_inflight_appends = 4,
                   .snapshot_chunk_bytes = 16,
                   .bootstrap = {},
                   .incarnation = {}};
};

struct Node {
  ReplicaKey key;
  Disk* disk = nullptr;
  std::optional<Core> core;  // Empty while the node is down.
  Machine machine;
  std::uint64_t life = 0;
  bool syncing = false;
  Time tick_at = no_deadline;
  std::optional<ProposalOutcome> outcome;  // The outcome of the last proposal.
  std::vector<ReadOutcome> reads;
};

class World {
 public:
  explicit World(const WorldOptions& options);

  // --- actions of nodes ---
  void step(int node, Input input);
  ProposalOutcome propose(int node, std::string_view text);
  ProposalOutcome ask(int node, Input input);
  void read(int node);
  /// Writes a snapshot of all applied and durable entries. The log keeps the last `trail` entries
  /// that the snapshot covers.
  void take_snapshot(int node, std::int64_t trail = 0);

  // --- faults ---
  void crash(int node);
  void restart(int node);
  /// Erases the node's disk, so that the node comes back with a new directory id.
  void wipe(int node);
  void cut(int from, int to, bool is_cut = true) { cut_[index(from, to)] = is_cut; }
  void isolate(int node);
  void heal();
  Weather weather;

  // --- time ---
  Time now() const { return now_; }
  /// Handles the next event and returns true. If no event is due by `limit`, advances the clock to
  /// `limit` and returns false.
  bool run_next(Time limit);
  void run_for(Duration duration);
  /// Runs until some node leads and has committed an entry in its term. Returns that node, or -1
  /// after `limit`.
  int run_until_leader(Duration limit = 5s);

  // --- queries ---
  int size() const { return static_cast<int>(nodes_.size()); }
  Node& node(int i) { return nodes_[static_cast<std::size_t>(i)]; }
  bool up(int i) { return node(i).core.has_value(); }
  Core& core(int i) { return *node(i).core; }
  /// Returns the leader with the highest term, or -1.
  int leader();
  Voter voter(int i) { return {node(i).key, "node-" + std::to_string(i)}; }
  Oracle& oracle() { return oracle_; }
  const std::optional<Violation>& violation() const { return oracle_.violation(); }
  /// Describes each node in one line, for failure messages.
  std::string describe();
  std::uint64_t steps() const { return steps_; }
  /// Returns whether `nodes` contains a majority of every voter set that any node uses. Only
  /// directories that still exist count.
  bool majorities_within(const std::vector<int>& nodes);

 private:
  enum class Kind : std::uint8_t { deliver, synced, tick };
  struct Event {
    Time at;
    std::uint64_t order = 0;
    Kind kind = Kind::tick;
    int node = 0;
    std::uint64_t life = 0;
    // For `deliver`, an index into mail_. For `synced`, the last sequence that the sync covers.
    std::uint64_t argument = 0;
  };

  std::size_t index(int from, int to) const { return static_cast<std::size_t>(from * size() + to); }
  void push(Event event);
  Event pop();
  void handle(const Event& event);
  void start(int node);
  void carry_out(int i, Effects effects, const Oracle::Before& before);
  void restore(Node& node, const SnapshotMeta& snapshot);
  void post(Message message);
  void post_once(const Message& message);
  void schedule(int i);
  Disk* new_disk(const ReplicaKey& key);

  const WorldOptions options_;
  RandomSource source_;
  RandomStream net_;
  RandomStream disk_;
  Time now_{};
  std::vector<Node> nodes_;
  std::map<ReplicaKey, std::unique_ptr<Disk>> disks_;
  DiskOf disk_of_;
  std::vector<bool> cut_;
  std::vector<Event> events_;                      // a heap
  std::vector<std::pair<Message, History>> mail_;  // Each message with its sender's history.
  std::vector<std::uint64_t> free_mail_;
  std::uint64_t order_ = 0;
  std::uint64_t steps_ = 0;
  std::uint64_t next_directory_ = 1;
  std::uint64_t next_read_ = 1;
  Oracle oracle_;
};

}  // namespace faultline::raft::testing
