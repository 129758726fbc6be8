// Pure functions that search the requests of one run in order to explain findings.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// Exchanges in the order in which they were sent.
using Exchanges = std::vector<const Exchange*>;

Exchanges exchanges_where(const Observation& seen,
                          const std::function<bool(const Exchange&)>& predicate);
Exchanges sends_of(const Observation& seen, const checkers::OutputRecord& record);
/// Returns the fetches of `source` whose response the program received. The list is empty if
/// `source` is nullptr.
Exchanges fetches_of(const Observation& seen, const FedRecord* source);

// The following four functions return nullptr if they find nothing.

const ProducedBatch* batch_with(const Exchange& exchange, const checkers::OutputRecord& record);
/// Returns the input from which an output record was made, if the output quotes that input.
const FedRecord* source_of(const Observation& seen, const checkers::OutputRecord& record);
/// Returns the exchange's offset span that contains the record.
const OffsetSpan* span_past(const Exchange& exchange, const FedRecord& record);
/// Returns the next EndTxn request of the same process.
const Exchange* end_of_transaction(const Observation& seen, const Exchange& send);

/// Returns text such as "record 5" or "records 5 to 9".
std::string records_text(std::int64_t first, std::int64_t last);
/// Returns text such as "offset 20 of in-0".
std::string offsets_text(const std::vector<OffsetSpan>& offsets);

}  // namespace faultline::harness
