// Finds the kinds of cycle in one strongly connected component, and a shortest cycle of each kind.
//
// For each set of ordering edges (none, process order, real time), the component splits into
// smaller components. Each of these is searched for the kinds of cycle from the worst to the
// mildest, skipping kinds implied by a cycle already found (cycle_kind.h). In this order each kind
// can be decided without guessing, although finding "a cycle with exactly these edges" is in
// general a hard problem:
//
//   G0, G1c        an edge of the wanted kind inside a component of the edges allowed
//   G-single       a transaction that its own rw successors reach without another rw: bit-parallel,
//                  64 at a time
//   G-nonadjacent  a component of the graph of (transaction, came here by rw), in which no rw
//                  follows an rw. Where there is no G0, G1c or G-single, a shortest cycle there
//                  visits no transaction twice, since either half of such a cycle would be one as
//                  well
//   G2-item        whatever is left
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "checkers/isolation/components.h"
#include "checkers/isolation/cycle_kind.h"
#include "checkers/isolation/shortest_cycle.h"
#include "checkers/isolation/transaction_history.h"

namespace faultline::transactions {

struct ComponentCycle {
  CycleClass cycle_class;
  std::vector<CycleEdge> edges;  // The list is empty if the caller did not ask for an example.
  bool shortest = true;          // Whether the search has proven that no shorter cycle exists.
};

class ComponentSearch {
 public:
  struct Options {
    OrderKind order = OrderKind::realtime;  // The strongest kind of order to consider.
    // Returns whether to search for an example. Otherwise it is enough to know that a cycle exists.
    std::function<bool(CycleKind, OrderKind)> wants_cycle;
    const std::function<bool()>* out_of_budget = nullptr;
  };

  /// Ignores the ordering edges of `graph`, and its nodes from index `data_nodes` on.
  ComponentSearch(const TransactionHistory& history, const DependencyGraph& graph,
                  std::uint32_t data_nodes, Options options);

  /// Returns the cycles among `members`, which lists a strongly connected component in ascending
  /// order.
  std::vector<ComponentCycle> run(std::span<const std::uint32_t> members);
  /// Returns whether the last run() left some kind of cycle undecided because it reached a limit.
  bool undecided() const { return undecided_; }

 private:
  struct Event {
    std::int32_t process;
    std::uint32_t index;
    std::uint32_t node;
    bool ended;
  };
  // The strongly connected components over the edges that one stage allows.
  struct Parts {
    std::vector<std::uint32_t> of;    // The part that each node belongs to.
    std::vector<std::uint32_t> size;  // The number of transactions in each part.
    // The cycles found in each part, at this stage and earlier stages.
    std::vector<CycleNames> found;
  };

  void build_local(std::span<const std::uint32_t> members);
  void add_order(OrderKind order);
  void split(OrderKind order);
  void find_kind(CycleKind kind, OrderKind order);
  void find_in_components(CycleKind kind, OrderKind order, KindSet first, KindSet rest);
  void find_single(OrderKind order);
  void find_nonadjacent(OrderKind order);
  bool open_part(std::uint32_t node, CycleKind kind) const;
  bool leads(const DependencyGraph& graph, std::span<const std::uint32_t> label, std::uint32_t node,
             KindSet kinds) const;
  bool closes(std::span<const std::uint32_t> sources, KindSet rest,
              std::vector<std::uint32_t>& closing);
  void report(CycleKind kind, OrderKind order, std::span<const std::uint32_t> starts,
              CycleQuery query, std::uint32_t scale);
  void build_product(OrderKind order);

  // These members never change.
  const TransactionHistory& history_;
  const DependencyGraph& graph_;
  const std::uint32_t data_nodes_;
  const Options options_;

  // State of the current component
  std::vector<std::uint32_t> members_;  // Maps each local data node to its node in graph_.
  std::uint32_t transactions_ = 0;      // Local nodes below this index are transactions.
  DependencyGraph local_;
  DependencyGraph product_;
  Parts parts_;
  std::vector<CycleNames> found_;  // The kinds of cycles found for each local transaction.
  std::vector<ComponentCycle> cycles_;
  bool undecided_ = false;

  // Reused memory
  std::vector<std::uint32_t> local_of_;  // Maps each node of graph_ to its local node.
  EdgeList edges_;
  std::vector<Event> events_;
  ComponentsWork work_;
  std::vector<std::uint32_t> component_;
  std::vector<std::uint32_t> by_component_;
  std::vector<std::uint64_t> bits_;
  ShortestCycle shortest_;
};

}  // namespace faultline::transactions
