// Infers the order of a register's versions from the visibility rules, where possible.
//
// A blind write (a write without a preceding read) reveals nothing about the previous value. But at
// read atomic and above, a transaction sees either all or none of another transaction's writes.
// Suppose that a reader saw a write of transaction W, but read x from another writer. Then W's
// version of x must be the older one. With these orders, a long fork of blind writes produces a
// cycle that proves the anomaly.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "checkers/isolation/consistency_level.h"
#include "checkers/isolation/register_reads.h"
#include "checkers/isolation/write_index.h"

namespace faultline::transactions {

/// Two transactions that wrote `key`; the first one's version is the older.
struct VersionOrder {
  Key key;
  std::uint32_t older = 0;
  std::uint32_t newer = 0;
};

/// Returns the version orders that `level` forces. The result is incomplete if the budget runs out.
/// Requires: `level` proscribes read-atomic-cycle.
std::vector<VersionOrder> forced_versions(const TransactionHistory& history,
                                          const WriteIndex& writes, const RegisterReads& reads,
                                          ConsistencyLevel level,
                                          const std::function<bool()>& out_of_budget);

}  // namespace faultline::transactions
