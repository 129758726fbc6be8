// A search for an execution that explains transactions over registers, under snapshot isolation or
// serializability.
//
// Cycles prove a violation only if the order of versions is known, and blind writes leave that
// order open. Deciding these two levels is NP-complete, so the search is bounded. A search state
// records which transactions have begun and which have committed (Biswas and Enea, "On the
// complexity of checking transactional consistency", OOPSLA 2019, section 4). The search ignores
// real time.
#pragma once

#include <optional>

#include "checkers/isolation/consistency_level.h"
#include "checkers/isolation/transaction_history.h"
#include "checkers/verdict.h"

namespace faultline::transactions {

/// Returns: a finding if no execution satisfies `level`; nothing if an execution does, or if the
/// search reaches its bounds.
/// Requires: the level implies snapshot isolation, and the history has no other anomaly that the
/// level proscribes.
std::optional<checkers::Finding> refute_executions(const TransactionHistory& history,
                                                   ConsistencyLevel level);

}  // namespace faultline::transactions
