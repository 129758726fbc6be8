// Pure functions that find requests in which a client library violates Kafka's protocol, regardless
// of how the program uses the library.
//
// Sources: KIP-98 for sequence numbers and the states of a transaction, KIP-360 for new epochs.
#pragma once

#include <optional>
#include "app/servers/kafka/wire_log.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// Finds the first protocol error in a run, and names the library.
std::optional<Explanation> find_library_error(const WireTrace& seen);

/// Finds the errors that are certain only because `record` is lost, whose last send is `send`.
/// `it` names the record.
std::optional<Explanation> find_error_in_send(const WireTrace& seen, const Exchange& send,
                                              const checkers::OutputRecord& record,
                                              const std::string& it);

/// Finds a running process whose last OffsetFetch failed because the coordinator was unavailable.
std::optional<Explanation> find_forgotten_offset_fetch(
    TraceView<const ProcessTrace, const WireTrace> seen);

}  // namespace faultline::harness
