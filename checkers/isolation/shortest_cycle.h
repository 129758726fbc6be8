// Uses breadth-first searches to find the shortest cycle whose first edge has a kind from one set
// and whose other edges have kinds from another set.
//
// Edges out of relay nodes have length zero. The first round searches only a few steps from each
// start node. Most cycles are short, and any cycle found bounds the depth of the second, full
// round. Both rounds visit a limited number of edges, so the work is bounded and the same on every
// machine.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "checkers/isolation/dependency_graph.h"

namespace faultline::transactions {

struct CycleQuery {
  const DependencyGraph& graph;
  std::span<const std::uint32_t> label;  // Edges between nodes with different labels are ignored.
  std::uint32_t first_relay = 0;         // Nodes with this index or higher are relays.
  KindSet first = 0;
  KindSet rest = 0;
  std::uint32_t shortest_possible = 2;
  std::uint64_t edges_max = 0;
  const std::function<bool()>* out_of_budget = nullptr;
};

class ShortestCycle {
 public:
  /// A step of a path: a node that is not a relay, and the kind of the edge that leaves it.
  struct Step {
    std::uint32_t node = 0;
    EdgeKind edge = EdgeKind::ww;
  };

  /// Returns a shortest cycle that begins at one of `starts`. The result is empty if no cycle was
  /// found within the limit.
  std::vector<Step> find(const CycleQuery& query, std::span<const std::uint32_t> starts);
  /// Returns whether the last find() finished its search without being cut short.
  bool exhaustive() const { return exhaustive_; }

 private:
  struct Reached {
    std::uint32_t node;
    std::uint32_t from;  // The predecessor's index in reached_, or no_node for the start node.
    EdgeKind edge;
  };
  enum class Search : std::uint8_t { found, none, gave_up };

  Search search(const CycleQuery& query, std::uint32_t start, std::uint32_t longest,
                std::uint64_t edges_max);
  void reach(const CycleQuery& query, std::uint32_t from, KindSet kinds, bool later);
  std::vector<Step> path(const CycleQuery& query) const;

  std::vector<bool> done_;           // Whether each node has been fully searched as a start node.
  std::vector<std::uint32_t> seen_;  // The number of the last search that reached each node.
  std::uint32_t searches_ = 0;
  std::vector<Reached> reached_;  // All nodes that the current search has reached.
  /// The indices into reached_ of the nodes at the current distance. next_ holds the next distance.
  std::vector<std::uint32_t> level_;
  std::vector<std::uint32_t> next_;
  std::uint32_t goal_ = 0;  // The index in reached_ at which the search returned to the start node.
  std::uint64_t visited_ = 0;
  bool exhaustive_ = true;
};

}  // namespace faultline::transactions
