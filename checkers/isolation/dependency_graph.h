// A dependency graph in compressed sparse row format: one array holds all edges, sorted by source
// node.
//
// The first nodes are transactions, and the rest are *relays*. A relay is an auxiliary node that
// keeps the graph's size linear. For example, the relation "every reader of the last version
// precedes every later writer" needs readers x writers direct edges, but only readers + writers
// edges through relays. An edge into a relay has the kind of the dependency. An edge out of a relay
// has the kind `relay` and length zero. So relays do not change which paths exist, nor their kinds
// and lengths.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace faultline::transactions {

enum class EdgeKind : std::uint8_t { ww, wr, rw, process, realtime, relay };

/// A set of kinds of edges.
using KindSet = std::uint32_t;
constexpr KindSet kind_set(EdgeKind kind) { return 1u << static_cast<std::uint32_t>(kind); }

inline constexpr std::uint32_t no_node = 0xffff'ffffu;

/// The target and the kind of an edge, packed into 32 bits.
class Edge {
 public:
  Edge() = default;
  Edge(std::uint32_t target, EdgeKind kind)
      : bits_(target << kind_bits | static_cast<std::uint32_t>(kind)) {}
  std::uint32_t target() const { return bits_ >> kind_bits; }
  EdgeKind kind() const { return static_cast<EdgeKind>(bits_ & ((1u << kind_bits) - 1)); }
  bool is_in(KindSet kinds) const { return (kinds >> (bits_ & ((1u << kind_bits) - 1)) & 1u) != 0; }

  static constexpr unsigned kind_bits = 3;
  static constexpr std::uint32_t nodes_max = 1u << (32 - kind_bits);

 private:
  std::uint32_t bits_ = 0;
};

class DependencyGraph {
 public:
  std::uint32_t node_count() const { return static_cast<std::uint32_t>(rows_.size()) - 1; }
  std::size_t edge_count() const { return edges_.size(); }
  std::span<const Edge> edges_of(std::uint32_t node) const {
    return std::span(edges_).subspan(rows_[node], rows_[node + 1] - rows_[node]);
  }
  std::size_t row(std::uint32_t node) const { return rows_[node]; }
  const Edge& edge(std::size_t index) const { return edges_[index]; }

 private:
  friend class EdgeList;
  std::vector<std::size_t> rows_{0};
  std::vector<Edge> edges_;
};

/// Collects edges in any order and builds a graph from them.
class EdgeList {
 public:
  explicit EdgeList(std::uint32_t nodes = 0) : nodes_(nodes) {}

  /// Starts over with `nodes` nodes and no edges; keeps the memory.
  void reset(std::uint32_t nodes);
  std::uint32_t node_count() const { return nodes_; }
  std::uint32_t add_node() { return nodes_++; }
  void add(std::uint32_t from, std::uint32_t to, EdgeKind kind) {
    edges_.push_back({from, Edge(to, kind)});
  }

  /// Adds an edge from each of `sources` to each of `targets`, except from a node to itself. Uses
  /// relays where that takes fewer edges.
  /// Requires: both lists are ascending and have no duplicates.
  void add_product(std::span<const std::uint32_t> sources, std::span<const std::uint32_t> targets,
                   EdgeKind kind);

  /// Returns whether there are too many nodes for their indices to fit in an Edge.
  bool overflows() const { return nodes_ >= Edge::nodes_max; }

  /// Builds the graph of these edges in `graph`, reusing its memory.
  void build(DependencyGraph& graph) const;

 private:
  struct Row {
    std::uint32_t from;
    Edge edge;
  };
  void add_relayed_product(std::span<const std::uint32_t> sources,
                           std::span<const std::uint32_t> targets, EdgeKind kind);

  std::uint32_t nodes_ = 0;
  std::vector<Row> edges_;
};

/// Adds edges so that transaction A precedes transaction B whenever A ends before B begins.
///
/// The caller passes the events in order. The chain adds at most three edges and one relay per
/// transaction, regardless of the concurrency.
class OrderChain {
 public:
  OrderChain(EdgeList& edges, EdgeKind kind) : edges_(edges), kind_(kind) {}

  void ended(std::uint32_t transaction) {
    if (relay_ == no_node || used_) {
      const std::uint32_t next = edges_.add_node();
      if (relay_ != no_node) edges_.add(relay_, next, EdgeKind::relay);
      relay_ = next;
      used_ = false;
    }
    edges_.add(transaction, relay_, kind_);
  }

  void began(std::uint32_t transaction) {
    if (relay_ == no_node) return;
    edges_.add(relay_, transaction, EdgeKind::relay);
    used_ = true;
  }

 private:
  EdgeList& edges_;
  EdgeKind kind_;
  std::uint32_t relay_ = no_node;  // This relay follows all transactions that have ended so far.
  bool used_ = false;              // Whether a transaction began after relay_.
};

}  // namespace faultline::transactions
