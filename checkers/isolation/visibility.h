// Checks read committed, read atomic and causal consistency with visibility axioms.
//
// Biswas and Enea ("On the complexity of checking transactional consistency", OOPSLA 2019) define
// the levels by axioms over a commit order that extends session order and wr. If T reads x from W,
// and another writer W' of x is visible to T, then W' commits before W. The levels differ in which
// transactions are visible to T:
// - Read committed: the writers that T read from earlier.
// - Read atomic: all writers that T read from, and T's predecessors in its session.
// - Causal: everything before T in session order and wr.
//
// The axioms force edges of the commit order. The history satisfies a level if and only if session
// order, wr and these edges have no cycle. The complexity bounds come from Moldrup and Pavlogiannis
// ("AWDIT: an optimal weak database isolation tester", PLDI 2025).
//
// Unlike registers, lists reveal the order of their versions, and the commit order must extend that
// order too. For lists, read committed is Adya's PL-2
// (docs/internals/design/harness.md#read-committed), which needs no axiom.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "checkers/finding_list.h"
#include "checkers/isolation/check_transactions.h"
#include "checkers/isolation/consistency_level.h"
#include "checkers/isolation/register_reads.h"
#include "checkers/isolation/write_index.h"

namespace faultline::transactions {

struct VisibilityQuestion {
  ConsistencyLevel level = ConsistencyLevel::causal;
  bool versions_known = false;  // True for lists, which reveal their version order.
  /// Adds edges that include the version order. Called only if `versions_known` is true.
  std::function<void(EdgeList&)> add_versions{};
  std::function<Evidence(std::uint32_t, std::uint32_t, EdgeKind)> evidence{};
  std::function<bool()> out_of_budget{};  // An empty function means that there is no limit.
};

/// `too_many_sessions` means that the causal check, which takes O(transactions * sessions) steps,
/// would be too slow.
enum class VisibilityOutcome : std::uint8_t { decided, too_many_sessions, out_of_budget };

/// Reports the anomalies that the level forbids (read-committed-cycle, read-atomic-cycle,
/// causal-cycle), and adds their cycles to `cycles`. An anomaly gets the suffix -process if its
/// cycle depends on session order. If the versions are known, read-committed-cycle is not checked.
VisibilityOutcome check_visibility(const TransactionHistory& history, const WriteIndex& writes,
                                   const RegisterReads& reads, const VisibilityQuestion& question,
                                   checkers::FindingList& found, std::vector<Cycle>& cycles);

/// Returns the writes of transactions over lists, in the format of `RegisterReads::touches`.
std::vector<Touch> appends_by_transaction(const TransactionHistory& history,
                                          const Effective& effective);

}  // namespace faultline::transactions
