// Checks a history of transactions by Elle's method (Kingsbury and Alvaro, "Elle: inferring
// isolation anomalies from experimental observations", VLDB 2020). The reads show the order of each
// key's versions. That order shows which transaction depends on which. A cycle of dependencies is
// an anomaly that no execution at the claimed level can show.
//
// Every anomaly found is reported. An anomaly is a failure if the level in the options proscribes
// it. The cost is linear in the size of the history, except for the search for cycles inside
// strongly connected components, which does bounded work per component.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "checkers/isolation/consistency_level.h"
#include "checkers/isolation/transaction_history.h"
#include "checkers/verdict.h"

namespace faultline::transactions {

/// Assumptions about single keys that help to infer the order of a register's versions. Lists do
/// not need them.
struct RegisterOrders {
  /// A process never reads or writes an older version of a key than it did before.
  bool sequential_keys = false;
  /// A write that ended before another write began has the older version.
  bool linearizable_keys = false;
  /// A transaction that reads a key and then writes the key overwrites the version that it read.
  bool writes_follow_reads = false;
};

/// Returns the guarantees that `level` itself gives for single keys.
RegisterOrders orders_implied_by(ConsistencyLevel level);

struct TransactionOptions {
  Workload workload = Workload::list_append;
  ConsistencyLevel level = ConsistencyLevel::strict_serializable;
  RegisterOrders register_orders;
  /// The anomalies that do not count as failures, although the level proscribes them.
  std::vector<std::string> tolerated{};
  std::uint32_t findings_per_anomaly = 8;
  /// Called before each pass over the history, and periodically during long passes. If it returns
  /// true, the check ends and everything undecided is `unknown`. An empty function means no limit.
  std::function<bool()> out_of_budget;
};

/// `commit` means that a visibility axiom requires the first transaction to commit before the
/// second.
enum class Dependency : std::uint8_t { ww, wr, rw, process, realtime, commit };
std::string_view to_string(Dependency dependency);

/// A special transaction index that stands for the state before all transactions.
inline constexpr std::uint32_t initial_state = 0xffff'ffffu;

/// One edge of a cycle, with its evidence. The edge leads from this step's transaction to the next
/// step's transaction.
struct CycleStep {
  std::uint32_t transaction = 0;  // In a visibility cycle, this field may also be initial_state.
  Dependency dependency = Dependency::ww;
  Key key;  // The key is set for ww, wr, rw and commit edges.
  /// For ww and rw edges, this is the older version, where nil means the initial version. For wr
  /// edges, it is the version that was written and read.
  Value value{0};
  Value newer{0};  // For ww and rw edges, this is the version that replaced `value`.
  /// For commit edges, the transaction whose read forces the order. This step's transaction was
  /// visible to it, yet it read `key` from the next step's transaction.
  std::uint32_t reader = 0;
  std::string text;  // "T1 appended 3 to x before T2 appended 4"
};

struct Cycle {
  std::string anomaly;
  bool failure = false;
  std::vector<CycleStep> steps;
};

struct TransactionVerdict {
  checkers::Verdict verdict;  // The witnesses are indices into TransactionHistory::transactions.
  /// The cycles that prove the findings, in the same order. Findings without a cycle have no entry.
  std::vector<Cycle> cycles;
  /// The weakest levels that are ruled out by the detected anomalies.
  std::vector<ConsistencyLevel> ruled_out;
};

/// Checks `history` and always returns a verdict. A history may break the rules of its workload,
/// for example by writing a value twice or appending to a register. Its verdict is then `unknown`,
/// unless it is invalid whatever those operations mean.
TransactionVerdict check_transactions(const TransactionHistory& history,
                                      const TransactionOptions& options);

/// Like check_transactions(), but uses every guarantee of the level. Registers are checked twice:
/// without assumptions, and then assuming `orders_implied_by(level)`. If only the second check
/// finds an anomaly, it rules out this level but no weaker level.
TransactionVerdict check_level(const TransactionHistory& history, TransactionOptions options);

/// Returns the names of all anomalies that can be found in transactions.
std::vector<std::string> all_anomalies();

/// Describes a transaction in one line, such as "op 17, process 2: append(x, 3) read(y) -> [1 2],
/// ok".
std::string describe(const TransactionHistory& history, std::uint32_t transaction);

}  // namespace faultline::transactions
