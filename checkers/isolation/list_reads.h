// Finds anomalies in the reads of single transactions over lists: internal, future-read, G1b,
// duplicate-elements, lost-update. It makes one pass over the ok transactions. State is kept per
// key and tagged with the transaction, so a transaction of 100,000 micro-operations costs no more
// than the same number of small transactions.
#pragma once

#include "checkers/finding_list.h"
#include "checkers/isolation/list_versions.h"

namespace faultline::transactions {

void check_list_reads(const TransactionHistory& history, const WriteIndex& writes,
                      const ListVersions& versions, checkers::FindingList& found);

}  // namespace faultline::transactions
