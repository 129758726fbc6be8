// Renders a cycle as prose with a proof of each edge, as JSON, as Graphviz, or for a page.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "checkers/isolation/check_transactions.h"

namespace faultline::transactions {

/// Returns the cycle as prose: "Let T1 = op 3 {...} and T2 = op 5 {...}. T1 read ... and not yet 4,
/// which T2 appended (rw: T1 before T2)." The middle of a long cycle is omitted.
std::string cycle_text(const TransactionHistory& history, const Cycle& cycle);

/// Returns the nodes for a page's diagram of the cycle.
std::vector<checkers::CycleNode> cycle_nodes(const TransactionHistory& history, const Cycle& cycle);

/// Returns {"anomaly", "failure", "steps": [{"op", "process", "transaction",
/// "dependency", "key", "value", "newer", "because"}]}. Each step leads to the next step, and the
/// last step leads to the first. A step of kind "commit" has the op of the "reader" instead of
/// values. The initial state has a null op. Keys and values may be any bytes, so print the result
/// with reports::json_text().
nlohmann::ordered_json cycle_json(const TransactionHistory& history, const Cycle& cycle);

/// Returns the cycle as a Graphviz digraph, with a box for each transaction and an edge, with its
/// kind and proof, for each dependency. It has at most `transactions_max` boxes. The omitted
/// transactions become one box that shows their number.
std::string cycle_dot(const TransactionHistory& history, const Cycle& cycle,
                      std::uint32_t transactions_max = 40);

}  // namespace faultline::transactions
