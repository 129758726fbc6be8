// A dependency cycle between transactions, prepared for a report's diagram. Each transaction lists
// its operations, and each edge connects the two operations that prove the dependency. Elle draws
// its anomalies in the same way.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace faultline::checkers {

/// A transaction in a cycle, with its edge to the next transaction. The edge of the last node leads
/// to the first node.
struct CycleNode {
  std::string name{};                     // The name used in `because`, such as "T1".
  std::string origin{};                   // "op 17, process 2"
  std::vector<std::string> operations{};  // "append(x, 3)"
  /// The operation at which the incoming edge ends, and the operation at which the outgoing edge
  /// begins. An unset value means that the edge concerns the whole transaction.
  std::optional<std::size_t> entered_at{};
  std::optional<std::size_t> left_at{};
  /// The kind of dependency, such as "ww" or "realtime". It is empty if the node stands for omitted
  /// transactions.
  std::string dependency{};
  std::string because{};
};

/// Fills `node.operations` with the texts of `count` operations. A long list keeps only the first
/// operation and the endpoints of the edges, and replaces each gap with a count. `entered_at` and
/// `left_at` are adjusted to index the shortened list.
void list_operations(CycleNode& node, std::size_t count,
                     const std::function<std::string(std::size_t)>& text_of);

/// Returns the nodes of a cycle of `length` transactions. The middle of a long cycle is collapsed
/// into a single node.
std::vector<CycleNode> list_cycle(std::size_t length,
                                  const std::function<CycleNode(std::size_t)>& node_at);

}  // namespace faultline::checkers
