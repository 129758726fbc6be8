// Read committed, read atomic and causal, decided by axioms of visibility.
//
// Biswas and Enea ("On the complexity of checking transactional consistency", OOPSLA 2019) define the levels by axioms over a
// commit order that extends session order and wr: if T reads x from W, and another writer W' of x is visible to T, then W'
// commits before W. What is visible makes the level: the writers that T read from earlier (read committed), those that T read
// from at all or follows in its session (read atomic), everything before T in session order and wr (causal). The axioms force
// edges of the commit order, and the history keeps the level iff session order, wr and these edges have no cycle. The bounds are
// those of Moldrup and Pavlogiannis ("AWDIT: an optimal weak database isolation tester", PLDI 2025).
//
// Registers do not tell the order of versions; lists do, and the commit order must extend it too. Read committed of lists is
// Adya's PL-2 (docs/internals/decisions/0011-read-committed.md), which needs no axiom.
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
  bool versions_known = false;  // lists
  /// adds the version order, among other edges; called only if versions_known
  std::function<void(EdgeList&)> add_versions{};
  std::function<Evidence(std::uint32_t, std::uint32_t, EdgeKind)> evidence{};
  std::function<bool()> out_of_budget{};  // empty: no budget
};

/// `too_many_sessions`: the causal check would cost too much, as it takes transactions times
/// sessions steps.
enum class VisibilityAnswer : std::uint8_t { decided, too_many_sessions, out_of_budget };

/// Reports read-committed-cycle, read-atomic-cycle or causal-cycle, as far as the level requires,
/// and adds their cycles to `cycles`. A name ends in -process if only session order closes the
/// cycle. If the versions are known, read-committed-cycle is not checked.
VisibilityAnswer check_visibility(const TransactionHistory& history, const WriteIndex& writes, const RegisterReads& reads,
                                  const VisibilityQuestion& question, checkers::FindingList& found, std::vector<Cycle>& cycles);

/// Returns the writes of transactions over lists, in the format of `RegisterReads::touches`.
std::vector<Touch> appends_by_transaction(const TransactionHistory& history, const Effective& effective);

}  // namespace faultline::transactions
