// The order of a register's versions as far as visibility forces it.
//
// A transaction that writes without reading tells nothing of what was there before. But where a transaction that sees one write
// of another sees all of them (read atomic and above), a reader that saw W and read x from another writer has shown that W's
// version of x was the older one. With these orders a long fork of blind writes has the cycle that proves it.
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

/// What `level` forces. Requires: it proscribes read-atomic-cycle. Incomplete if the budget ends.
std::vector<VersionOrder> forced_versions(const TransactionHistory& history, const WriteIndex& writes, const RegisterReads& reads,
                                          ConsistencyLevel level, const std::function<bool()>& out_of_budget);

}  // namespace faultline::transactions
