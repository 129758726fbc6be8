// Collects the external reads and writes of transactions over registers. For each key, these are
// the first read, if it came before any write, and the last write. Also finds the anomalies of
// single transactions: internal, future-read, G1a, G1b, garbage-read, lost-update.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/finding_list.h"
#include "checkers/isolation/versions.h"
#include "checkers/isolation/write_index.h"

namespace faultline::transactions {

/// A transaction's external read and write of one key.
struct Touch {
  std::uint32_t transaction = 0;
  Key key;
  bool has_read = false;
  bool has_write = false;
  Value read = nil;   // The result of the first operation on the key, if that operation was a read.
  Value write = nil;  // The value of the last write.
};

struct RegisterReads {
  Effective effective;
  /// The external reads and writes of ok transactions, and the writes of indefinite ones, sorted by
  /// transaction.
  std::vector<Touch> touches;
};

RegisterReads read_registers(const TransactionHistory& history, const WriteIndex& writes,
                             checkers::FindingList& found);

}  // namespace faultline::transactions
