// The checker for share groups (KIP-932): no record is lost, none comes again after it was
// accepted, two members never hold one under one leader, and delivery counts keep their limit.
//
// It is a pure function of the history. docs/reference/history-format.md defines each rule, and
// lists the legal behaviour that looks like a violation.
#pragma once

#include <vector>

#include "checkers/examined.h"
#include "checkers/log/check_log.h"

namespace faultline::checkers {

/// Checks `history.shares`, and fills in Verdict::shares. Of the promises, it uses `tolerated` and
/// `retention`. Records whose attempts ran out are `share-exhausted`, which is a failure only with
/// `forbids_exhaustion`.
/// Returns: `unknown`, with the reason, if nothing has failed but a group has tested too little.
Verdict check_shares(const LogHistory& history, const LogPromises& promises = {});

/// Returns how often each rule was applied.
std::vector<Examined> examined_in(const ShareTotals& totals);

}  // namespace faultline::checkers
