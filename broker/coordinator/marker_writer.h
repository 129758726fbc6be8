// The receiving end of WriteTxnMarkers: appends all markers of a request, and then waits for their
// commits together.
#pragma once

#include <cstdint>

#include "broker/coordinator/transaction_host.h"
#include "broker/protocol/messages/write_txn_markers.h"

namespace faultline::coordinator {

enum class MarkersFrom : std::uint8_t {
  coordinator,
  operator_tool,  // An operator's tool may only abort an open transaction (KIP-664).
};

/// The response lists the partitions in the same order as the request. Suspends.
protocol::WriteTxnMarkersResponse write_markers(const TransactionHost& host,
                                                const protocol::WriteTxnMarkersRequest& request,
                                                MarkersFrom from);

}  // namespace faultline::coordinator
