// Node is one simulated machine and its process. It owns the fibers, clock, network, disk and
// trace, and the `Env` that exposes them.
//
// A process starts by running the node's root function as its first fiber. It ends when that
// function returns, when it is killed, or when the machine loses power. Teardown always has the
// same order. First the `Env` is severed: every call returns `cancelled` and has no effect. Then
// the fibers are destroyed, so their destructors cannot change the world. Finally the network and
// the disk decide which data survives.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/env.h"
#include "sim/clock.h"
#include "sim/disk/disk.h"
#include "sim/jobs.h"
#include "sim/kernel.h"
#include "sim/network/internet.h"
#include "sim/network/sockets.h"
#include "sim/ring.h"

namespace faultline::sim {

/// The function that a node runs as its first fiber at every start.
using Program = std::function<void(Env& env)>;

class NodeTrace final : public Trace {
 public:
  NodeTrace(Kernel& kernel, NodeId node) : kernel_(kernel), node_(node) {
    set_threshold(kernel.options.trace_level);
  }

 private:
  void record(const TracePoint& point, std::initializer_list<TraceField> fields) override {
    kernel_.trace.add_point(kernel_.now, node_, point, fields);
  }

  Kernel& kernel_;
  const NodeId node_;
};

class NodeBuggify final : public Buggify {
 public:
  NodeBuggify(Kernel& kernel, NodeId node, std::string_view node_name);
  bool fires(std::string_view location) override;
  bool fires_as_fault(std::string_view location) override {
    return !kernel_.have_buggify_faults_ended && fires(location);
  }

 private:
  struct Site {
    bool enabled;
    RandomStream random;
  };

  Kernel& kernel_;
  const NodeId node_;
  const RandomSource random_;
  std::map<std::string, Site, std::less<>> sites_;
};

/// A node's secret files and random bytes. The files survive the loss of the process and of its
/// disk, as if an operator had put them in /etc.
class NodeSecrets final : public Secrets {
 public:
  explicit NodeSecrets(RandomStream random) : random_(random) {}
  void fill(MutableBytes bytes) override;
  Result<std::string> read_file(const std::string& path) override;

  std::map<std::string, std::string>& files() { return files_; }

 private:
  RandomStream random_;
  std::map<std::string, std::string> files_;
};

class Node final : public Tasks {
 public:
  enum class State : std::uint8_t { running, stopped, killed, crashed };

  Node(Kernel& kernel, FiberStackPool& stacks, Ring<Node*>& ready, Internet& internet, Host& host,
       const DiskOptions& disk_options, const ClockOptions& clock_options,
       const DamageFilter& may_damage, Program program);
  ~Node() override;

  /// Requires: the node is not running.
  void start();
  void kill();
  void crash();
  void crash(Choices& choices);
  void pause();
  void resume();
  void set_slowness(std::uint32_t factor);
  /// Call this function after changing the node's clock.
  void clock_changed() { arm(); }

  /// Runs its ready fibers once.
  void run_turn();
  void on_timers(std::uint32_t generation);
  void on_turn();

  NodeId id() const { return host_.id; }
  const std::string& name() const { return host_.node_name; }
  State state() const { return state_; }
  bool running() const { return state_ == State::running; }
  std::uint64_t incarnation() const { return incarnation_; }
  Env& env() { return *env_; }
  Host& host() { return host_; }
  SimClock& clock() { return clock_; }
  SimDisk& disk() { return disk_; }
  NodeSecrets& secrets() { return secrets_; }
  SimJobs& jobs() { return jobs_; }

 private:
  void on_ready() override;
  void on_earlier_timer(Time at) override;
  void arm();
  void end(State state);
  void lose_power();

  // These members never change.
  Kernel& kernel_;
  Ring<Node*>& ready_;
  Internet& internet_;
  Host& host_;
  const Program program_;
  // These members change, and exist only in memory.
  SimClock clock_;
  SimNetwork network_;
  SimDisk disk_;
  NodeTrace trace_;
  NodeBuggify buggify_;
  NodeSecrets secrets_;
  SimJobs jobs_;
  RandomStream schedule_;
  std::unique_ptr<Env> env_;
  State state_ = State::stopped;
  std::uint64_t incarnation_ = 0;
  bool root_returned_ = false;
  bool paused_ = false;
  Time paused_at_{};       // On the node's clock.
  bool queued_ = false;    // Whether the node is in ready_.
  bool turn_due_ = false;  // Whether a turn event is in the queue.
  std::uint32_t slowness_ = 1;
  Time armed_ = no_deadline;  // The world time at which the next valid `timers` event is due.
  std::uint32_t timer_generation_ = 0;
};

}  // namespace faultline::sim
