// Finds the cycles in a dependency graph.
//
// A valid history has no cycle, and most of an invalid history is not part of any cycle. So nodes
// without incoming edges are removed until no such node is left (Kahn 1962). The rest is split into
// strongly connected components, which are searched separately.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "checkers/isolation/component_search.h"
#include "checkers/isolation/versions.h"

namespace faultline::transactions {

struct CyclesResult {
  /// The cycles, ordered by the first transaction of their components.
  std::vector<ComponentCycle> cycles;
  std::uint32_t undecided = 0;  // The number of components in which the search reached a limit.
  bool stopped = false;         // Whether the search ran out of budget.
};

/// Adds process or real-time edges, as `order` specifies, between the transactions that took
/// effect.
void add_order_edges(const TransactionHistory& history, const Effective& effective, OrderKind order,
                     EdgeList& edges);

/// Returns the cycles of `graph`. `data_nodes` is the number of nodes that the graph had before
/// add_order_edges.
CyclesResult find_cycles(const TransactionHistory& history, const DependencyGraph& graph,
                         std::uint32_t data_nodes, const ComponentSearch::Options& options);

}  // namespace faultline::transactions
