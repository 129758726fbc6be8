// Lays out vector clocks whose size does not grow with the number of sessions.
//
// A *chain* is a sequence of transactions in which each causally precedes the next. A clock needs
// only one entry for a chain: the position of the latest member that it has seen. Each session is
// a chain, but Jepsen gives a client a new process after each timeout. So a new session continues
// the chain of an ended one that it has seen (Kritikakis and Tollis, "Fast reachability using DAG
// decomposition", 2023). A chain that no later transaction sees passes its entry on to another.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/isolation/dependency_graph.h"

namespace faultline::transactions {

/// Each vector has one element for each transaction.
struct CausalChains {
  std::uint32_t entries = 0;
  /// The clock entry of the transaction's chain. It may be no_node if nothing follows it.
  std::vector<std::uint32_t> entry{};
  std::vector<std::uint32_t> position{};  // The positions within one entry ascend from 1.
  std::vector<std::uint32_t> rank{};      // The transaction's index in the causal order.
  /// Beyond this rank, no transaction sees any member of the chain, and the entry means another.
  std::vector<std::uint32_t> expiry{};
};

/// `past` has an edge from each transaction to each of its direct predecessors, and `order` sorts
/// the transactions so that these come first. `session_before` is one of them, or no_node.
CausalChains causal_chains(const DependencyGraph& past, std::span<const std::uint32_t> order,
                           std::span<const std::uint32_t> session_before);

}  // namespace faultline::transactions
