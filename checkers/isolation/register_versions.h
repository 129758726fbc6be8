// Orders the versions of registers. A register does not show what it held before. Without further
// assumptions, only the initial nil is known to precede every written value. RegisterOrders enables
// two kinds of assumption:
// - If a transaction reads a key and then writes it, the version read precedes the version written.
// - If transaction B follows A, in process order or in real time, A's last version of a key
//   precedes B's first.
//
// The claimed isolation level can imply further pairs (checkers/isolation/forced_versions.h).
//
// Edges are added for transactions that took effect. A wr edge leads from a value's writer to each
// reader. For a pair of versions, a ww edge leads from the older writer to the newer writer. An rw
// edge leads from each reader of the older version to the newer writer, if that read was the
// reader's first operation on the key. If a key's pairs form a cycle (cyclic-versions), they
// contradict the assumptions and are dropped; nil still precedes every version.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/finding_list.h"
#include "checkers/isolation/check_transactions.h"
#include "checkers/isolation/dependency_graph.h"
#include "checkers/isolation/forced_versions.h"
#include "checkers/isolation/register_reads.h"
#include "checkers/isolation/versions.h"
#include "checkers/isolation/write_index.h"

namespace faultline::transactions {

class RegisterVersions {
 public:
  /// Keeps references to all but `orders`.
  RegisterVersions(const TransactionHistory& history, const WriteIndex& writes,
                   const RegisterReads& reads, const RegisterOrders& orders,
                   checkers::FindingList& found);

  /// Adds further known version orders. Returns: whether any of them was new.
  bool learn(std::span<const VersionOrder> orders, checkers::FindingList& found);
  void add_edges(EdgeList& edges) const;
  Evidence evidence(std::uint32_t from, std::uint32_t to, EdgeKind kind) const;

 private:
  // Two versions of one key, identified by the slots of their writes.
  struct Pair {
    std::uint32_t older;
    std::uint32_t newer;
    auto operator<=>(const Pair&) const = default;
  };
  struct Event;

  /// Returns the slot of a version. A version is the last write of a transaction that took effect.
  /// Returns no_version for any other value, including nil.
  std::uint32_t version_of(Key key, Value value) const;
  void add_pairs_in_order(bool by_process);
  void link(const Touch& before, const Touch& after);
  std::span<const Touch> touches_of(std::uint32_t t) const;
  void pair_up(Key key, Value older, Value newer);
  void settle(checkers::FindingList& found);
  void drop_cyclic(checkers::FindingList& found);
  void add_pair_edges(EdgeList& edges) const;
  void add_nil_edges(EdgeList& edges) const;

  const TransactionHistory& history_;
  const WriteIndex& writes_;
  const RegisterReads& reads_;
  std::vector<std::uint32_t> touch_rows_;  // The index of each transaction's first touch.
  std::vector<Pair> pairs_;                // sorted
  std::vector<bool> cyclic_;               // Whether each key's version order has a cycle.
};

}  // namespace faultline::transactions
