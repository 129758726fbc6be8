// The private state of World.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "sim/node.h"
#include "sim/world.h"

namespace faultline::sim {

/// Returns the thread's pool of fiber stacks. All worlds on a thread share it, so that each run
/// does not map new stacks.
FiberStackPool& stacks_of_thread();

struct World::State {
  explicit State(const Options& options) : kernel(options), internet(kernel) {}
  ~State() {
    // End the processes first, without trace events, because their destructors use the connections
    // and disks.
    nodes.clear();
  }

  struct Partition {
    std::vector<std::pair<NodeId, NodeId>> blocked;
    std::size_t fault = 0;
    bool active = false;
  };
  struct Clog {
    NodeId from;
    NodeId to;
    std::size_t fault;
  };

  Node& node(NodeId id) {
    ENSURE(id.value() < nodes.size());
    return *nodes[id.value()];
  }
  /// Notes a fault that lasts until close_fault().
  void open_fault(FaultKind kind, NodeId id, std::string detail = {}) {
    close_fault(kind, id);
    open_faults[{id, kind}] = kernel.fault(kind, id, no_node, no_deadline, std::move(detail));
  }
  void close_fault(FaultKind kind, NodeId id) {
    const auto open = open_faults.find({id, kind});
    if (open == open_faults.end()) return;
    kernel.faults.finish(open->second, kernel.now);
    open_faults.erase(open);
  }
  void run_ready_nodes();
  void dispatch(const Event& event);
  void run_callback(std::uint32_t slot);
  bool await_pace(Time due);
  bool step(Time end);
  static void print_context(void* state);

  Kernel kernel;
  Internet internet;
  FiberStackPool& stacks = stacks_of_thread();
  DamageFilter may_damage;
  std::function<Time(Time due)> pace;
  Ring<Node*> ready;
  std::uint64_t steps_at_this_instant = 0;
  std::vector<std::unique_ptr<Node>> nodes;
  std::vector<std::function<void()>> callbacks;
  std::vector<std::uint32_t> free_callbacks;
  std::vector<Partition> partitions;
  std::vector<Clog> clogs;
  /// The number of heal_all() calls. A delayed step of a fault is skipped if this count has
  /// changed.
  std::uint64_t times_healed = 0;
  /// Maps each active fault to its index in the fault log.
  std::map<std::pair<NodeId, FaultKind>, std::size_t> open_faults;
  const Node* running = nullptr;
};

}  // namespace faultline::sim
