// Pure functions that search the requests of one run.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "app/servers/kafka/wire_log.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// Exchanges in the order in which they were sent.
using Exchanges = std::vector<const Exchange*>;

Exchanges exchanges_where(const WireTrace& seen,
                          const std::function<bool(const Exchange&)>& predicate);
Exchanges sends_of(const WireTrace& seen, const checkers::OutputRecord& record);
/// A record that a process sent but never received an acknowledgement for.
struct FailedSend {
  const Exchange* exchange;  // The last attempt to send the record.
  const ProducedBatch* batch;
  const checkers::OutputRecord* record;
};
/// Returns the sends that the program itself has given up, in the order of their last attempts.
/// This excludes a process that a fault ended, and one that may still be waiting for the response.
std::vector<FailedSend> abandoned_sends(
    TraceView<const RunTrace, const ProcessTrace, const WireTrace> seen);

// The following functions return nullptr if they find nothing.

const ProducedBatch* batch_with(const Exchange& exchange, const checkers::OutputRecord& record);
/// Returns the exchange's offset span that contains the record.
const OffsetSpan* span_past(const Exchange& exchange, const FedRecord& record);
/// Returns the next EndTxn request of the same process.
const Exchange* end_of_transaction(const WireTrace& seen, const Exchange& send);
/// Returns a JoinGroup that the process of `second` has sent between `first` and `second`.
const Exchange* find_rejoin(const WireTrace& seen, const Exchange& first, const Exchange& second);
/// Returns the last OffsetFetch of a running process, if it failed for lack of a coordinator.
const Exchange* forgotten_offset_fetch(TraceView<const ProcessTrace, const WireTrace> seen);

/// Returns text such as "record 5" or "records 5 to 9".
std::string records_text(std::int64_t first, std::int64_t last);
/// Returns text such as "offset 20 of in-0".
std::string offsets_text(const std::vector<OffsetSpan>& offsets);

}  // namespace faultline::harness
