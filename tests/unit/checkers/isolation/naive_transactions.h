// A literal implementation of the definitions of anomalies and dependencies, with nested loops over
// small histories.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/isolation/check_transactions.h"
#include "naive_cycles.h"

namespace faultline::transactions {

/// The count of each anomaly that occurs. Cycles are counted per component.
using NaiveCounts = std::map<std::string, std::uint64_t>;

class NaiveTransactions {
 public:
  /// If `forced` is true, registers also get the version order that the level's visibility axiom
  /// forces.
  NaiveTransactions(const TransactionHistory& history, const TransactionOptions& options,
                    bool forced = false)
      : history_(history), options_(options), forced_(forced) {
    collect();
    if (options.workload == Workload::list_append) {
      check_lists();
    } else {
      check_registers();
    }
    add_order();
  }

  const NaiveCounts& counts() const { return counts_; }
  const SmallGraph& graph() const { return graph_; }
  /// Returns the visibility anomalies at the configured level, by trying all commit orders
  /// (naive_visibility.cc). Returns nullopt if reads, sessions and versions alone form a cycle,
  /// which is G0 or G1c.
  std::optional<std::set<std::string>> visibility() const;
  /// Returns whether `reader` read a version that `writer` wrote. For lists, this includes a
  /// version to which the reader had already appended.
  bool reads_from(std::uint32_t reader, std::uint32_t writer) const {
    return visible_sources(false)[writer][reader];
  }
  bool effective(std::uint32_t t) const { return effective_.count(t) != 0; }
  bool before(std::uint32_t a, std::uint32_t b) const {
    return history_.transactions[a].outcome == checkers::Outcome::ok &&
           history_.transactions[a].completion_index < history_.transactions[b].invoke_index;
  }

 private:
  using List = std::vector<std::uint32_t>;
  struct Operation {
    std::uint32_t transaction;
    std::uint32_t at;  // The operation's index in its transaction.
    std::uint32_t key;
    std::uint32_t value;
    List list;
    bool write;
  };
  struct Written {
    std::uint32_t transaction;
    std::uint32_t at;
    bool final;
  };

  bool ok(std::uint32_t t) const {
    return history_.transactions[t].outcome == checkers::Outcome::ok;
  }
  bool failed(std::uint32_t t) const {
    return history_.transactions[t].outcome == checkers::Outcome::fail;
  }
  void count(const std::string& name) { ++counts_[name]; }
  std::optional<Written> writer(std::uint32_t key, std::uint32_t value) const {
    const auto it = written_.find({key, value});
    return it == written_.end() ? std::nullopt : std::optional(it->second);
  }

  bool wrote(std::uint32_t t, std::uint32_t key, std::uint32_t value) const {
    const auto source = writer(key, value);
    return source && source->transaction == t;
  }

  void collect();
  void check_lists();
  void check_lists_of(std::uint32_t key);
  void check_list_transaction(std::uint32_t t);
  void list_edges(std::uint32_t key, const List& longest, bool compatible);
  void check_registers();
  void check_register_transaction(std::uint32_t t);
  void register_edges(std::uint32_t key);
  std::set<std::pair<std::uint32_t, std::uint32_t>> forced_writers(std::uint32_t key) const;
  void add_order();
  using Relation = std::vector<std::vector<bool>>;  // [a][b]: a precedes b
  std::optional<std::uint32_t> source_of(const Operation& read) const;
  Relation visible_sources(bool sessions) const;
  Relation with_versions(Relation relation) const;
  Relation forced(const std::string& axiom, const Relation& before) const;
  bool session_order(std::uint32_t a, std::uint32_t b) const;

  const TransactionHistory& history_;
  const TransactionOptions& options_;
  const bool forced_;
  std::vector<Operation> operations_;  // Excludes unusable keys and unknown reads.
  std::map<std::pair<std::uint32_t, std::uint32_t>, Written> written_;
  std::set<std::uint32_t> unusable_;
  std::set<std::uint32_t> effective_;
  NaiveCounts counts_;
  SmallGraph graph_;
};

}  // namespace faultline::transactions
