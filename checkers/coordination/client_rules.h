// The rules that compare the sessions with each other, and so need no transaction log. Each returns
// its first finding.
#pragma once

#include <optional>

#include "checkers/coordination/observed_tree.h"

namespace faultline::coordination {

/// A write gets a zxid of its own, above each zxid that any client had seen when it was sent.
std::optional<checkers::Finding> check_write_order(const History& history,
                                                   const RequestedChanges& requested);

/// The numbers of two sequential znodes differ by the number of siblings created between them.
std::optional<checkers::Finding> check_sequences(const RequestedChanges& requested);

/// A client writes as the holder of a lock only after it has seen its own znode first in line.
std::optional<checkers::Finding> check_acquisitions(const History& history);

/// No client sees an ephemeral znode after its owner has closed the session or found it expired.
std::optional<checkers::Finding> check_seen_ephemerals(const History& history,
                                                       const RequestedChanges& requested,
                                                       const ObservedTree& tree);

}  // namespace faultline::coordination
